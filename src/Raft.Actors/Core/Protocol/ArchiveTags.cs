namespace Raft.Actors.Protocol;

/// <summary>
/// Numbers that the running processes of a service pass on to each other. They are on no disk, so a copy of the disks lacks them.
/// A negative one is the hash of a header that has matched the service's log; the others are random. Thread-safe.
/// </summary>
internal sealed class ArchiveTags
{
    private const int MaxOfEachKind = 8;

    private readonly Lock _lock = new();
    private volatile long[] _all = [];

    public IReadOnlyList<long> All => _all;

    /// <summary>Those that mark what the service writes. A copy may have matched the same header.</summary>
    public IEnumerable<long> Writers => _all.Where(tag => tag >= 0);

    /// <returns>All of them.</returns>
    public IReadOnlyList<long> Add(IEnumerable<long> tags)
    {
        lock (_lock) return _all = [.. _all.Union(tags).Order().GroupBy(long.IsNegative).SelectMany(k => k.Take(MaxOfEachKind))];
    }
}
