namespace Raft.Actors.Protocol;

/// <summary>
/// A message by which a node without a state gets one while nobody leads (docs/design/state-store.md). They carry only what is
/// committed, which is the same whoever sends it, in whichever term.
/// </summary>
internal abstract record LendingRpc(ClusterId Cluster, NodeId From, Term Term) : RaftRpc(Cluster, From, Term);

/// <summary>The sender has lost its state and hears no leader.</summary>
/// <param name="Cluster">The sender's cluster.</param>
/// <param name="From">The sender.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="Start">The entry after which its log begins.</param>
/// <param name="Committed">The last entry that it knows to be committed.</param>
/// <param name="Needed">The last entry that the state must have at least.</param>
internal sealed record RequestState(
    ClusterId Cluster, NodeId From, Term Term, LogPoint Start, LogPoint Committed, LogIndex Needed)
    : LendingRpc(Cluster, From, Term)
{
    /// <summary>
    /// The last entry of a store that is ahead of its journal; null if it has none. A member whose log has that entry answers
    /// with a <see cref="StateLent"/> of no bytes, which has what the journal lacks to name that store.
    /// </summary>
    public LogPoint? Ahead { get; init; }
}

/// <summary>The sender's state is too old for a <see cref="RequestState"/>, and it asks for the entries after it.</summary>
/// <param name="Cluster">The sender's cluster.</param>
/// <param name="From">The sender.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="After">Its commit index.</param>
internal sealed record RequestCommitted(ClusterId Cluster, NodeId From, Term Term, LogIndex After)
    : LendingRpc(Cluster, From, Term);

/// <summary>The answer to <see cref="RequestCommitted"/>.</summary>
/// <param name="Append">The entries, all of which are committed, and the sender's commit index.</param>
internal sealed record EntriesLent(AppendEntries Append) : LendingRpc(Append.Cluster, Append.From, Append.Term);

/// <summary>A part of the answer to <see cref="RequestState"/>. <see cref="SnapshotReceived"/> answers it.</summary>
/// <param name="Term">The sender's term.</param>
/// <param name="Part">The part, with the term in which the sender began.</param>
internal sealed record StateLent(Term Term, InstallSnapshot Part) : LendingRpc(Part.Cluster, Part.From, Term);
