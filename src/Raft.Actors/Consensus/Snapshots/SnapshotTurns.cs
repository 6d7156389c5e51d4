using Akka.Actor;

namespace Raft.Actors.Snapshots;

/// <summary>
/// The nodes of one process take snapshots one after the other, because they share its processors and its disk. Thread-safe.
/// </summary>
internal sealed class SnapshotTurns
{
    private readonly Lock _once = new();
    private readonly List<IActorRef> _waiting = [];
    private IActorRef? _current;

    /// <summary>Begins a node's turn, or puts the node into the queue. Then it gets <see cref="SnapshotTurnCame"/>.</summary>
    /// <returns>Whether the turn begins now.</returns>
    public bool TryBegin(IActorRef node)
    {
        lock (_once)
        {
            if (_current is null || _current.Equals(node))
            {
                _current = node;
                return true;
            }

            if (!_waiting.Contains(node)) _waiting.Add(node);
            return false;
        }
    }

    /// <summary>Ends the node's turn, or takes the node out of the queue. Nothing happens if it had neither.</summary>
    public void End(IActorRef node)
    {
        lock (_once)
        {
            _waiting.Remove(node);
            if (_current is null || !_current.Equals(node)) return;
            _current = _waiting.FirstOrDefault();
            if (_current is not { } next) return;
            _waiting.RemoveAt(0);
            next.Tell(SnapshotTurnCame.Instance, ActorRefs.NoSender);
        }
    }
}

/// <summary>It is the node's turn to take a snapshot.</summary>
internal sealed record SnapshotTurnCame
{
    public static readonly SnapshotTurnCame Instance = new();
}
