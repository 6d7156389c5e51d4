using Raft.Actors.Protocol;

namespace Raft.Actors.Deciding;

/// <summary>A command that a leader has accepted. Exactly one of the five methods is called, at once or later.</summary>
internal interface IPendingCommand
{
    /// <summary>The client's bytes.</summary>
    ReadOnlyMemory<byte> Command { get; }

    /// <inheritdoc cref="Proposal.Metadata"/>
    ReadOnlyMemory<byte> Metadata { get; }

    /// <summary>
    /// The same for every attempt of this command, on every leader of the group; null if each attempt is a new command. It is
    /// computed when it is read.
    /// </summary>
    string? Identity { get; }

    /// <summary>
    /// Whether it has an idempotency key. Only the name of the group then precedes the first slash of its identity.
    /// </summary>
    bool HasKey { get; }

    /// <summary>Whether the client says that a node may have begun to decide an earlier attempt.</summary>
    bool IsRepeated { get; }

    /// <summary>The span of the client's request; null if it is not traced.</summary>
    TraceParent? Trace { get; }

    /// <summary>Appends a decision in the command's place. The client gets what <c>Apply</c> returns for it.</summary>
    /// <param name="decision">At most <see cref="IDecidingLeader.MaxDecisionBytes"/>. The bytes must not change.</param>
    void Append(ReadOnlyMemory<byte> decision);

    /// <summary>Appends the command itself, as for a state machine that does not decide.</summary>
    void Pass();

    /// <summary>The command has no effect, and the client tries again.</summary>
    void Overload();

    /// <summary>The command has no effect, and the client gives up.</summary>
    /// <param name="why">What to change, as a sentence.</param>
    /// <param name="redirect">Where to send it instead, in the state machine's format.</param>
    void Refuse(string why, byte[]? redirect = null);

    /// <summary>This attempt has no effect, an earlier one may have had some, and the client gives up.</summary>
    /// <param name="why">The reason, as a sentence.</param>
    void GiveUp(string why);
}
