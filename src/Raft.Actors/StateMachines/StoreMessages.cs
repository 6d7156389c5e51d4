using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Makes a state machine continue from a store. <see cref="EntriesApplied"/> answers it, unless the store has only the first
/// bytes of a snapshot; then the others follow.
/// </summary>
/// <param name="Store">The store.</param>
/// <param name="Record">Its last commit.</param>
internal sealed record OpenStore(IOrderedStore Store, StoreCommit Record);

/// <summary>Asks the node whether the state after an entry may go to the store.</summary>
/// <param name="Index">The entry.</param>
/// <param name="Answer">Takes the consent, or null for no, on any thread.</param>
internal sealed record CommitWanted(LogIndex Index, Action<CommitConsent?> Answer);

/// <summary>What a commit records so that a later start can tell to which journal the store belongs.</summary>
/// <param name="Cluster">The cluster of the entry.</param>
/// <param name="EntryHashes">For <see cref="StoreCommit.EntryHashes"/>.</param>
internal sealed record CommitConsent(ClusterId Cluster, IReadOnlyList<ulong> EntryHashes);

/// <summary>The store has the state after an entry.</summary>
/// <param name="Store">The store.</param>
/// <param name="Record">That commit.</param>
/// <param name="Bytes">About the size of the changes.</param>
internal sealed record StoreCommitted(IOrderedStore Store, StoreCommit Record, long Bytes)
{
    public long Id => Store.Id;
}

/// <summary>The store's disk has no room for the next commit, or has room again.</summary>
internal sealed record StoreLacksRoom(bool IsSo);

/// <summary>The room on the store's disk has changed, or is still short.</summary>
/// <param name="SpareBytes">See <c>StoreRoom.SpareBytes</c>.</param>
internal sealed record StoreRoomMeasured(long SpareBytes);

/// <summary>What an actor does after a timer, or when work on the store has ended.</summary>
internal sealed record StoreTurn(Action Run) : IDeadLetterSuppression;
