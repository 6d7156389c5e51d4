using Akka.Actor;

namespace Raft.Actors.Snapshots;

/// <summary>
/// When a node may take a snapshot. Nodes of a cluster wait for different times, and a leader for longer than its followers, so
/// that not all of them are busy at once. Nodes of a process take turns.
/// </summary>
/// <param name="turns">The turns of the nodes in this process.</param>
/// <param name="node">The node.</param>
/// <param name="random">Draws how long it waits.</param>
internal sealed class SnapshotTurn(SnapshotTurns turns, IActorRef node, Random random)
{
    /// <summary>How much more than necessary is committed at most before a follower takes a snapshot.</summary>
    private const double Spread = 0.25;

    private double? _delay;

    /// <summary>The number of bytes after which the node takes its next snapshot.</summary>
    /// <param name="bytes">The number from which on it may.</param>
    /// <param name="isLeader">Whether it leads.</param>
    public double After(long bytes, bool isLeader)
    {
        _delay ??= random.NextDouble() * Spread;
        return bytes * (1 + _delay.Value + (isLeader ? Spread : 0));
    }

    /// <summary>Begins the node's turn; otherwise it gets <see cref="SnapshotTurnCame"/> later.</summary>
    public bool TryBegin()
    {
        _delay = null;
        return turns.TryBegin(node);
    }

    /// <summary>Ends the turn, if the node has one or waits for one.</summary>
    public void End() => turns.End(node);
}
