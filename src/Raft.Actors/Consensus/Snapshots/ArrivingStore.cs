using System.IO.Hashing;
using Raft.Actors.Applying;
using Raft.Actors.Events;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>
/// A snapshot whose parts go through the state machine into a new state store as they arrive. It needs room for one copy, and one
/// that is given up leaves nothing in the journal (docs/design/state-store.md).
/// </summary>
/// <param name="reception">The snapshot.</param>
/// <param name="target">What the state machine needs to know of it.</param>
/// <param name="machine">The state machine.</param>
internal sealed class ArrivingStore(SnapshotReception reception, RestoreTarget target, StateMachineLink machine)
{
    /// <summary>Twice the window of a sender, which sends parts again when the answers take long.</summary>
    private const int MaxUnread = 32;

    private readonly XxHash128 _hash = new();
    private readonly Queue<Action> _answers = new();

    public SnapshotReception Reception => reception;

    /// <summary>Whether the state machine has so many parts that further ones are dropped.</summary>
    public bool IsFull => _answers.Count >= MaxUnread;

    /// <summary>The last commit, once the store has all of the snapshot.</summary>
    public StoreCommitted? Committed { get; set; }

    /// <summary>Passes the next part on. The last one completes the store, so it must show that all of them were right.</summary>
    /// <param name="part">The part.</param>
    /// <param name="answer">Tells the sender that it was read, which holds that one to the pace of the store.</param>
    /// <returns>False if the snapshot is not the one that was sent.</returns>
    public bool TryPass(SnapshotPartSaved part, Action answer)
    {
        _hash.Append(part.Bytes.Span);
        if (reception.IsWhole && reception.Hash is { } hash && hash != _hash.GetCurrentHashAsUInt128()) return false;
        machine.Receive(
            new RestorePart(part.Index, part.Bytes, IsFirst: part.Offset == 0, reception.IsWhole) { Target = target });
        if (reception.IsWhole) answer();
        else _answers.Enqueue(answer);
        return true;
    }

    public void OnPartRestored()
    {
        if (_answers.TryDequeue(out var answer) && !reception.IsWhole) answer();
    }
}
