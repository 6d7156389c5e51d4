namespace Raft.Actors.Protocol;

/// <summary>
/// The part of a process's heap that loads may fill (docs/design/memory.md). Holders say about what they use; work is admitted as
/// if no actor were idle, and idle actors then make room. Thread-safe.
/// </summary>
/// <param name="heapBytes">The heap that loads may count on.</param>
internal sealed class HeapBudget(long heapBytes)
{
    /// <summary>A value is in the heap about a dozen times on its way from an object to the log and back.</summary>
    public const int HeapPerValue = 32;

    /// <summary>The least that the objects of a value count as, for each byte of its JSON.</summary>
    public const long ObjectPerByte = 3;

    private static readonly string[] Names =
    [
        LimitNames.MemoryOfIdleActors, LimitNames.MemoryOfHandlers, LimitNames.MemoryOfCommands, LimitNames.MemoryOfBodies,
        LimitNames.MemoryOfPages, LimitNames.MemoryOfSteps,
    ];

    private readonly long[] _held = new long[Names.Length];

    /// <summary>Asks the owners of idle actors to keep only this share of them. It is raised on any thread.</summary>
    public event Action<double>? Short;

    public static HeapBudget OfProcess { get; } = new(ProcessMemory.OfProcess.UsableHeapBytes) { Measures = true };

    /// <summary>A budget that is never short, for what must not depend on the machine.</summary>
    public static HeapBudget Ample => new(1L << 50);

    public long HeapBytes => heapBytes;

    public long Max { get; init; } = heapBytes / 3;

    /// <summary>Whether objects are measured as they are read. That would differ between the runs of a simulation.</summary>
    public bool Measures { get; init; }

    /// <summary>What this thread has allocated so far; 0 unless the budget measures.</summary>
    public long Allocated => Measures ? GC.GetAllocatedBytesForCurrentThread() : 0;

    /// <summary>The size of the largest state that the heap can take.</summary>
    public long MaxValueBytes => heapBytes / HeapPerValue;

    /// <summary>What one piece of work counts as at most, so that there is room for it sooner or later.</summary>
    public long MaxWeight => Max / 2;

    /// <summary>Steps may wait for a provider for hours, so they get no more than this however much is free.</summary>
    public long MaxOfSteps => Max / 4;

    /// <summary>Each holder's use, and the use at which it is refused. Idle actors leave instead, so they never fill.</summary>
    public IEnumerable<LimitUse> Limits => Enum.GetValues<HeapHolder>().Select(holder => new LimitUse(
        Names[(int)holder],
        this[holder],
        holder switch
        {
            HeapHolder.IdleActors => heapBytes,
            HeapHolder.Steps => MaxOfSteps,
            _ => Math.Max(Max / 4, Max - Work + this[holder]),
        }));

    /// <summary>
    /// The share of the idle actors that may stay; null if all may. An eighth more leaves than is needed, so that the next call
    /// does not ask all groups again.
    /// </summary>
    public double? IdleShare => this[HeapHolder.IdleActors] is > 0 and var idle && Work + idle > Max
        ? Math.Max(0, (Max - (Max / 8.0) - Work) / idle)
        : null;

    private long Work =>
        this[HeapHolder.Handlers] + this[HeapHolder.Commands] + this[HeapHolder.Bodies] + this[HeapHolder.Pages]
        + this[HeapHolder.Steps];

    public long this[HeapHolder holder] => Volatile.Read(ref _held[(int)holder]);

    /// <summary>
    /// Holders wait for each other, as commands do for handlers. So each may always have a quarter, or one piece.
    /// </summary>
    /// <param name="holder">Who asks.</param>
    /// <param name="bytes">What it needs in addition.</param>
    /// <param name="isAwaited">Whether admitted work waits for this. Such work has half as much room again.</param>
    public bool HasRoom(HeapHolder holder, long bytes, bool isAwaited = false) =>
        Work + bytes <= (isAwaited ? Max + (Max / 2) : Max) || this[holder] == 0 || this[holder] + bytes <= Max / 4;

    /// <inheritdoc cref="HasRoom" path="/param"/>
    public bool TryAdd(HeapHolder holder, long bytes, bool isAwaited = false)
    {
        if (bytes > 0 && !HasRoom(holder, bytes, isAwaited)) return false;
        Add(holder, bytes);
        return true;
    }

    /// <summary>Counts bytes that can't be refused, or takes some back.</summary>
    public void Add(HeapHolder holder, long bytes)
    {
        Interlocked.Add(ref _held[(int)holder], bytes);
        if (bytes > 0 && IdleShare is { } share) Short?.Invoke(share);
    }

    /// <summary>Returns bytes that are held until they are disposed of; null if there is no room.</summary>
    public IDisposable? TryHold(HeapHolder holder, long bytes, bool isAwaited = false) =>
        TryAdd(holder, bytes = Math.Min(bytes, MaxWeight), isAwaited) ? new Held(this, holder, bytes) : null;

    private sealed class Held(HeapBudget budget, HeapHolder holder, long bytes) : IDisposable
    {
        private long _bytes = bytes;

        public void Dispose() => budget.Add(holder, -Interlocked.Exchange(ref _bytes, 0));
    }
}

/// <summary>What draws on a <see cref="HeapBudget"/>.</summary>
internal enum HeapHolder
{
    IdleActors,

    /// <summary>The states and elements of actors that have commands or queries under way.</summary>
    Handlers,

    /// <summary>Commands that a leader has accepted and not applied.</summary>
    Commands,

    /// <summary>The bodies of HTTP requests.</summary>
    Bodies,

    /// <summary>Large answers on their way to readers: pages, values, changes and events.</summary>
    Pages,

    /// <summary>The workflows that have steps or calls under way. Only a handler can end those.</summary>
    Steps,
}
