namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// Says when a group has given so many slots away that a snapshot is worth its cost. Until then the journal keeps their actors.
/// </summary>
internal sealed class Shrinkage
{
    private const long MinBytes = 1 << 20;
    private const int Share = 6;

    private long _peak;

    /// <summary>The state has this size before a command.</summary>
    public void Observe(long bytes) => _peak = Math.Max(_peak, bytes);

    /// <summary>A move has ended. Returns whether a snapshot is due.</summary>
    public bool OnMoved(long bytes)
    {
        var isDue = _peak - bytes >= Math.Max(MinBytes, _peak / Share);
        if (isDue) _peak = bytes;
        return isDue;
    }
}
