using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>
/// The newest changes that this process's node has applied or its gateway has copied, up to <c>raft.watch-buffer-bytes</c>.
/// Watches read them at their own pace, so a slow one delays neither writes nor other watches. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var read = await store.GetAsync("colour");
/// await foreach (var change in group.Changes.WatchTopic("colour", new ChangePosition(new LogIndex(read.Index))))
///     Console.WriteLine(change.Value is null ? "deleted" : "set");
/// </code>
/// </example>
public sealed class ChangeLog
{
    private const int BlocksAtLeast = 16;
    private const int MaxBlockBytes = 32 * 1024;

    private readonly long _maxBytes;
    private readonly int _maxBlockBytes;

    /// <summary>The oldest block that is kept. All later ones follow it.</summary>
    private ChangeBlock _start = ChangeBlock.StartAfter(new ChangePosition(LogIndex.Zero));
    private ChangeBlock _last;
    private long _bytes;
    private long _applied;
    private long _gone;

    /// <param name="maxBytes">Maximum size of the kept changes in bytes. The newest one is always kept.</param>
    internal ChangeLog(long maxBytes)
    {
        _maxBytes = maxBytes;
        _maxBlockBytes = (int)Math.Min(MaxBlockBytes, maxBytes / BlocksAtLeast);
        _last = _start;
    }

    /// <summary>Follows the changes of one topic.</summary>
    /// <param name="topic">The topic; a key of the key-value store.</param>
    /// <param name="after">The position after which to begin; null for the newest change that the node has applied.</param>
    /// <exception cref="ChangesGoneException">The node no longer has all changes after the position.</exception>
    public ChangeWatch WatchTopic(string topic, ChangePosition? after = null) => new(this, topic, isPrefix: false, after);

    /// <summary>Follows the changes of all topics with a prefix.</summary>
    /// <param name="prefix">The prefix; empty for all topics.</param>
    /// <param name="after">The position after which to begin; null for the newest change that the node has applied.</param>
    /// <exception cref="ChangesGoneException">The node no longer has all changes after the position.</exception>
    public ChangeWatch WatchPrefix(string prefix, ChangePosition? after = null) => new(this, prefix, isPrefix: true, after);

    /// <summary>The oldest block that is kept.</summary>
    internal ChangeBlock Start => Volatile.Read(ref _start);

    /// <summary>The newest entry whose changes can all be read.</summary>
    internal LogIndex Applied => new(Volatile.Read(ref _applied));

    internal OpenWatches Watches { get; } = new();

    /// <summary>How many watches ended because changes were gone.</summary>
    internal long GoneCount => Volatile.Read(ref _gone);

    /// <summary>What the state machine publishes with the entry that it is applying.</summary>
    internal PublishedChanges Published { get; } = new();

    /// <summary>
    /// The state machine has applied an entry: adds what it published. A node that starts again applies entries again, whose
    /// changes are here already.
    /// </summary>
    internal void AddPublished(LogIndex index)
    {
        if (index > Applied)
        {
            Add(index);
            Volatile.Write(ref _applied, index.Value);
        }

        Published.Clear();
    }

    /// <summary>
    /// A replica that is known to be wrong has applied an entry. Watches learn that changes are gone, instead of wrong ones.
    /// </summary>
    internal void Withhold(LogIndex index)
    {
        Published.Clear();
        OnRestored(index);
    }

    /// <summary>The state machine has restored a snapshot, which does not tell what changed before it.</summary>
    internal void OnRestored(LogIndex index)
    {
        if (index <= Applied) return;
        _last.Next = ChangeBlock.StartAfter(new ChangePosition(index));
        _last = _last.Next;
        while (_start != _last) DropOldest();
        Volatile.Write(ref _applied, index.Value);
        Announce();
    }

    /// <summary>
    /// Returns those of some entries that were applied and published nothing. It leaves out an entry whose changes may be gone.
    /// </summary>
    internal IReadOnlyList<LogIndex> WithoutChanges(IEnumerable<LogIndex> entries)
    {
        // In this order: a snapshot moves the start before it counts as applied.
        var applied = Applied;
        var start = Start;
        var left = new SortedSet<LogIndex>(entries.Where(index => index > start.After.Index && index <= applied));
        for (var block = start; block is not null && left.Count > 0 && block.After.Index <= left.Max; block = block.Next)
        {
            if (block == ChangeBlock.Gone) return [];
            if (block.Next is { } next && next.After.Index < left.Min) continue;
            for (var offset = 0; offset < block.Written;)
            {
                var change = block.Read(offset);
                left.Remove(change.Position.Index);
                offset = change.End;
            }
        }

        return [.. left];
    }

    /// <summary>Wakes the watches that wait for a change, on another thread.</summary>
    internal void Announce() => Watches.Announce();

    internal ChangesGoneException GoneAfter(ChangePosition position)
    {
        Interlocked.Increment(ref _gone);
        return new ChangesGoneException(position, Start.After.Index);
    }

    private void Add(LogIndex index)
    {
        var former = _last;
        _last = Published.WriteTo(former, index, _maxBlockBytes);
        for (var block = former; block != _last; block = block.Next!) _bytes += block.Next!.Size;
        while (_bytes > _maxBytes && _start != _last) DropOldest();
    }

    /// <summary>A watch that still is in the dropped block finds the new start, so the start moves first.</summary>
    private void DropOldest()
    {
        var oldest = _start;
        _bytes -= oldest.Size;
        Volatile.Write(ref _start, oldest.Next!);
        oldest.Next = ChangeBlock.Gone;
    }
}
