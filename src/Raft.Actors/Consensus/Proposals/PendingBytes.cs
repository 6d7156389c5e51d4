using Raft.Actors.Protocol;

namespace Raft.Actors.Proposals;

/// <summary>
/// Counts the bytes of the commands that the leaders of a process have accepted and not applied. Each group has a limit of its
/// own, but many groups together could use up the memory. Thread-safe.
/// </summary>
/// <param name="heap">The budget of the process.</param>
internal sealed class PendingBytes(HeapBudget heap)
{
    /// <summary>A command is copied for the journal and for each follower.</summary>
    private const long Copies = 4;

    private long _bytes;

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Adds a command, if there is room for it.</summary>
    /// <param name="bytes">The command's size.</param>
    /// <param name="max">The limit of the process; the highest number for a command that is taken in any case.</param>
    public bool TryAdd(int bytes, long max)
    {
        if (max < long.MaxValue && (Bytes + bytes > max || !heap.HasRoom(HeapHolder.Commands, Copies * bytes))) return false;
        Add(bytes);
        return true;
    }

    /// <summary>Adds a command that others wait for. They may have filled the limit, so only the heap's budget applies.</summary>
    public bool TryAddAwaited(int bytes)
    {
        if (!heap.HasRoom(HeapHolder.Commands, Copies * bytes, isAwaited: true)) return false;
        Add(bytes);
        return true;
    }

    /// <summary>Adds bytes that can't be refused.</summary>
    public void Add(long bytes)
    {
        Interlocked.Add(ref _bytes, bytes);
        heap.Add(HeapHolder.Commands, Copies * bytes);
    }

    /// <summary>Commands were applied, or their leader has ended.</summary>
    public void Remove(long bytes) => Add(-bytes);
}
