using System.IO.Hashing;
using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Actors.Membership;

/// <summary>
/// Where the log of a restored or recovered cluster begins. Clients hold indexes and terms of earlier clusters as fencing tokens,
/// and those clusters may have gone on beyond this node's log or backup. Only the time connects them all, so the index is the
/// number of microseconds since 2020, and the term that of milliseconds (docs/design/lost-journals.md). Pure.
/// </summary>
/// <param name="Now">The time on the wall clock.</param>
/// <param name="Floor">What the operator knows to have been used.</param>
internal readonly record struct NewHistory(DateTimeOffset Now, HistoryFloor Floor)
{
    /// <summary>More entries than a cluster writes in a day at its highest rate.</summary>
    private const long IndexGap = 1L << 33;

    /// <summary>Two clusters that begin at the same moment differ within this range. A restore takes longer than that.</summary>
    private const ulong Jitter = 10_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Why no cluster can begin, as a sentence; null if one can.</summary>
    public string? Problem => Floor.Problem ?? (IsClockPlausible || Floor != default
        ? null
        : $"The clock shows {Now:u}, and fencing tokens rise only if it is right. Set the clock, or give a floor "
            + "(docs/operate/troubleshoot.md#fencing-tokens).");

    private bool IsClockPlausible => Now.Year is >= 2025 and < 2100;

    private long Microseconds => IsClockPlausible ? (Now - Epoch).Ticks / TimeSpan.TicksPerMicrosecond : 0;

    private long Milliseconds => Microseconds / TimeSpan.MicrosecondsPerMillisecond;

    /// <summary>Returns the entry after which the new log begins.</summary>
    /// <param name="last">The last entry of the old log.</param>
    /// <param name="term">The node's term in the old cluster.</param>
    /// <param name="cluster">The new cluster.</param>
    /// <param name="recoveryNumber">The number of the recovery; 0 for a restore, whose cluster always has a new id.</param>
    public LogPoint StartOf(LogPoint last, Term term, ClusterId cluster, long recoveryNumber = 0)
    {
        var chance = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(cluster.Value), seed: recoveryNumber);
        var (usedIndex, usedTerm) = (Math.Max(last.Index.Value, Floor.Index), Math.Max(term.Value, Floor.Term));

        // Beyond the clock, the time of day still keeps two attempts with the same backup or floor apart.
        var spread = (long)((IsClockPlausible ? (ulong)Microseconds : chance) % TimeSpan.MicrosecondsPerDay);
        var index = usedIndex < Microseconds
            ? Math.Max(Microseconds, usedIndex + last.Index.GapToNextHistory)
            : usedIndex + IndexGap + spread;
        var next = usedTerm < Milliseconds
            ? Math.Max(Milliseconds, usedTerm + term.GapToNextHistory)
            : usedTerm + Term.HistoryGap + (spread / TimeSpan.MicrosecondsPerMillisecond);
        return last with { Index = new LogIndex(index + (long)(chance % Jitter)), Term = new Term(next) };
    }

    /// <summary>Returns a warning if the clock does not decide where the log begins that follows these; otherwise null.</summary>
    public string? WarningAfter(LogIndex index, Term term) =>
        Math.Max(index.Value, Floor.Index) < Microseconds && Math.Max(term.Value, Floor.Term) < Milliseconds
            ? null
            : $"The indexes or terms are ahead of the clock, which shows {Now:u}. Fencing tokens are then certain to rise only "
                + "if this restore or recovery, and each later one, has a floor (docs/operate/troubleshoot.md#fencing-tokens).";
}

/// <summary>A new cluster begins above this index and this term.</summary>
internal readonly record struct HistoryFloor(long Index, long Term)
{
    /// <summary>It leaves trillions of entries below 2^53, up to which JavaScript reads a number exactly.</summary>
    public const long MaxIndex = 9_000_000_000_000_000;

    /// <summary>A blank node must accept the term: see <see cref="Protocol.Term.MaxAdvance"/>.</summary>
    public const long MaxTerm = 10_000_000_000_000;

    /// <summary>Why it is invalid, as a sentence; null if it is valid.</summary>
    internal string? Problem =>
        Index is < 0 or > MaxIndex ? $"IndexFloor must be from 0 to {MaxIndex}."
        : Term is < 0 or > MaxTerm ? $"TermFloor must be from 0 to {MaxTerm}."
        : null;
}
