using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.State;

/// <summary>What the rest of a node may ask of its role. The role's own state lives in its behaviour and ends with it.</summary>
/// <param name="Role">The role.</param>
internal sealed record RoleState(RaftRole Role)
{
    /// <summary>Why the node took the role.</summary>
    public string Reason { get; init; } = "it has just started";

    /// <summary>How many times in a row a follower has asked for pre-votes; 0 if it does not ask.</summary>
    public int PreVoteRounds { get; init; }

    /// <summary>Called when the role ends.</summary>
    public Action<Leaving> Leave { get; init; } = _ => { };

    /// <summary>Appends the role's pending proposals to the log, if it may; called when no write is under way.</summary>
    public Action AppendBatch { get; init; } = () => { };

    /// <summary>The number of proposals that are not in the log yet.</summary>
    public Func<int> PendingProposals { get; init; } = () => 0;

    /// <summary>Whether they wait until the batch before them is committed.</summary>
    public Func<bool> AwaitsCommit { get; init; } = () => false;

    /// <summary>The number of commands that the state machine has yet to decide.</summary>
    public Func<int> UndecidedCommands { get; init; } = () => 0;

    /// <summary>The end of a follower's read lease, and the last entry that may be committed meanwhile; null for none.</summary>
    public Func<(TimeSpan Until, LogIndex Covers)?> ReadLease { get; init; } = () => null;

    /// <summary>Whether a leader hibernates with its group.</summary>
    public Func<bool> IsHibernating { get; init; } = () => false;

    /// <summary>
    /// The snapshot that the role is sending; the receivers need the entries after it next. Null if it sends none.
    /// </summary>
    public Func<ISnapshotSource?> OutgoingSnapshot { get; init; } = () => null;

    /// <summary>Whether a follower still needs an entry up to this one from the log.</summary>
    public Func<LogIndex, bool> LagsBehind { get; init; } = _ => false;
}

/// <summary>What ends when a role ends.</summary>
internal enum Leaving
{
    /// <summary>Only the role: the node takes another one.</summary>
    Role,

    /// <summary>The node and its state machine.</summary>
    Node,
}
