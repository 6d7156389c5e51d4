using Raft.Actors.Effects;
using Raft.Actors.Protocol;

namespace Raft.Actors.Deciding;

/// <summary>
/// The leader of one term, as its state machine sees it. Its entries and the decisions of commands enter the log in the order
/// of the calls, and only the end of the term loses them.
/// </summary>
internal interface IDecidingLeader
{
    /// <summary>The term. A decision never enters the log in another one.</summary>
    Term Term { get; }

    /// <summary>The group's cluster.</summary>
    ClusterId Cluster { get; }

    /// <summary>The log time now. The entry of a decision has this time or a later one.</summary>
    TimeSpan LogTime { get; }

    /// <summary>Maximum size of one decision or entry in bytes.</summary>
    int MaxDecisionBytes { get; }

    /// <summary>Maximum size of a client's command in bytes.</summary>
    int MaxCommandBytes { get; }

    /// <summary>The quota of the state in bytes; 0 for none. The leader checks it only for the commands of clients.</summary>
    long MaxStateBytes { get; }

    /// <summary>The quota of the outbox in bytes; 0 for none. It is in memory, so this does not follow the disk.</summary>
    long MaxOutboxBytes { get; }

    /// <inheritdoc cref="MemberReports"/>
    MemberReports Members { get; }

    /// <inheritdoc cref="IOutbox.All"/>
    IEnumerable<Effect> Undelivered { get; }

    /// <summary>Whether the group may still remember an idempotency key that was used at this log time or before.</summary>
    bool KeepsKeysFrom(TimeSpan time);

    /// <summary>For how long a client can repeat a command, with an idempotency key or without, and get its answer.</summary>
    TimeSpan MemoryOf(bool hasKey);

    /// <summary>Keeps the sizes of the lanes of the outbox up to date, until the term ends.</summary>
    void Measure(LaneSizes sizes);

    /// <summary>Appends a command that has neither a client nor an origin.</summary>
    void Append(ReadOnlyMemory<byte> entry);
}

/// <summary>What the members have told the leader in this term.</summary>
/// <param name="Format">The newest format that all of them have said they can apply; 0 while one has not answered.</param>
/// <param name="ConfirmState">Whether they have compared their states, and no majority differs from the leader.</param>
internal sealed record MemberReports(int Format, bool ConfirmState = false)
{
    /// <summary>The same for the members that have answered.</summary>
    public int FormatOfHeard { get; init; } = Format;
}
