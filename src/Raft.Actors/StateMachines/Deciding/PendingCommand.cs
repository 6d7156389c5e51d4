using Raft.Actors.Protocol;

namespace Raft.Actors.Deciding;

/// <summary>One attempt of a command, from its acceptance until it is answered or its entry is applied.</summary>
internal sealed class PendingCommand(DeduplicatingLeader term, RelayedCommand accepted) : IPendingCommand
{
    private const int HashDigits = 16;

    public RelayedCommand Accepted => accepted;

    public CommandOrigin? Origin => accepted.Proposal.Origin;

    /// <summary>Stands for the bytes of a command with a key; default for others.</summary>
    public Digest Hash { get; } =
        accepted.Proposal.Origin is KeyedCommand ? Digest.Of(accepted.Proposal.Command.Span) : default;

    /// <summary>The attempts with the same origin that arrived while this one was pending; null if there is none.</summary>
    public List<PendingCommand>? Joined { get; set; }

    /// <summary>Whether it was undecided at the last look for slow requests.</summary>
    public bool IsSlow { get; set; }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Command => accepted.Proposal.Command;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Metadata => accepted.Proposal.Metadata;

    /// <inheritdoc/>
    public string? Identity => Origin switch
    {
        SessionCommand origin => $"{term.Group}/{term.Cluster}/{origin.Session}/{origin.Sequence}",
        KeyedCommand origin => $"{term.Group}/{Convert.ToHexString(Hash.ToBytes())[..HashDigits]}/{origin.Key}",
        _ => null,
    };

    /// <inheritdoc/>
    public bool HasKey => Origin is KeyedCommand;

    /// <inheritdoc/>
    public bool IsRepeated => accepted.Proposal.IsRepeated || accepted.Proposal.WasSent;

    /// <inheritdoc/>
    public TraceParent? Trace => accepted.Proposal.Trace;

    /// <summary>Whether an attempt with the same origin has the same bytes and the same caller.</summary>
    public bool IsSameAs(PendingCommand other) =>
        Hash == other.Hash && (Origin as KeyedCommand)?.Key.Owner == (other.Origin as KeyedCommand)?.Key.Owner;

    /// <inheritdoc/>
    public void Append(ReadOnlyMemory<byte> decision) => term.Append(
        this, decision, Origin is KeyedCommand keyed ? keyed with { Decided = Hash } : Origin, isDecision: true);

    /// <inheritdoc/>
    public void Pass() => term.Append(this, Command, Origin, isDecision: false);

    /// <inheritdoc/>
    public void Overload() => term.Decline(this, new Overloaded(RequestId: 0));

    /// <inheritdoc/>
    public void Refuse(string why, byte[]? redirect) => term.Decline(this, new RequestRefused(RequestId: 0, why, redirect));

    /// <inheritdoc/>
    public void GiveUp(string why) => term.Decline(this, new OutcomeUnknown(RequestId: 0, why) { IsFinal = true });
}
