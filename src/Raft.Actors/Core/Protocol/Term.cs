namespace Raft.Actors.Protocol;

/// <summary>A term: Raft's logical clock. Each term has at most one leader (Raft §5.1).</summary>
/// <param name="Value">The term's number; 0 before the first election.</param>
public readonly record struct Term(long Value) : IComparable<Term>
{
    /// <summary>How many terms a restore or a recovery skips at least, unless they follow the clock already.</summary>
    internal const long HistoryGap = 1_000_000;

    /// <summary>The term before the first election.</summary>
    public static readonly Term Zero = new(0);

    /// <summary>
    /// How far one message may advance a node's term. A blank node that joins a restored cluster advances by the milliseconds
    /// since 2020. This allows for 500 years, so only a defective or hostile peer exceeds it.
    /// </summary>
    internal const long MaxAdvance = 1L << 44;

    /// <summary>
    /// A term that is this much higher may follow a restore or a recovery. Very high terms follow the clock, so the gap is only
    /// the time between two restores. State machines decide by it, so it must never change.
    /// </summary>
    internal long GapToNextHistory => Value < 100_000_000_000 ? HistoryGap : 100;

    /// <summary>The term of the next election.</summary>
    public Term Next() => new(Value + 1);

    /// <inheritdoc/>
    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    /// <summary>Whether <paramref name="left"/> is older than <paramref name="right"/>.</summary>
    public static bool operator <(Term left, Term right) => left.Value < right.Value;

    /// <summary>Whether <paramref name="left"/> is newer than <paramref name="right"/>.</summary>
    public static bool operator >(Term left, Term right) => left.Value > right.Value;

    /// <summary>Whether <paramref name="left"/> is not newer than <paramref name="right"/>.</summary>
    public static bool operator <=(Term left, Term right) => left.Value <= right.Value;

    /// <summary>Whether <paramref name="left"/> is not older than <paramref name="right"/>.</summary>
    public static bool operator >=(Term left, Term right) => left.Value >= right.Value;

    /// <summary>The number alone, as log lines print it.</summary>
    public override string ToString() => Value.ToString();
}
