namespace Raft.Actors.Proposals;

/// <summary>
/// Counts the bytes of the commands that the leaders of a process have accepted and not applied. Each group has a limit of its
/// own, but many groups together could use up the memory. Thread-safe.
/// </summary>
internal sealed class PendingBytes
{
    private long _bytes;

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Adds a command, if there is room for it.</summary>
    /// <param name="bytes">The command's size.</param>
    /// <param name="max">The limit of the process.</param>
    public bool TryAdd(int bytes, long max)
    {
        if (Interlocked.Add(ref _bytes, bytes) <= max) return true;
        Remove(bytes);
        return false;
    }

    /// <summary>Adds bytes that can't be refused.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Commands were applied, or their leader has ended.</summary>
    public void Remove(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
