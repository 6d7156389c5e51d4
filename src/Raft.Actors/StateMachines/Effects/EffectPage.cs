namespace Raft.Actors.Effects;

/// <summary>The place of an effect in the outbox of one node. The default is before all.</summary>
/// <param name="Due">Its log time.</param>
/// <param name="Number">Orders the effects of that time.</param>
internal readonly record struct EffectPosition(TimeSpan Due, long Number) : IComparable<EffectPosition>
{
    public static EffectPosition End { get; } = new(TimeSpan.MaxValue, long.MaxValue);

    public static bool operator <(EffectPosition left, EffectPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(EffectPosition left, EffectPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(EffectPosition left, EffectPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(EffectPosition left, EffectPosition right) => left.CompareTo(right) >= 0;

    public EffectPosition Next() => this with { Number = Number + 1 };

    public int CompareTo(EffectPosition other) => (Due, Number).CompareTo((other.Due, other.Number));
}

/// <summary>Consecutive effects of an outbox that are due, without those that the reader has.</summary>
/// <param name="From">Where the read began.</param>
/// <param name="Effects">The effects.</param>
internal sealed record EffectPage(EffectPosition From, IReadOnlyList<Effect> Effects)
{
    /// <summary>Whether further ones may be due.</summary>
    public bool HasMore { get; init; }

    /// <summary>When the next one becomes due; null if none waits.</summary>
    public TimeSpan? NextIn { get; init; }
}
