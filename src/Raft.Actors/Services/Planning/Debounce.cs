namespace Raft.Actors.Planning;

/// <summary>For how long conditions have held at every look. Pure.</summary>
/// <typeparam name="TKey">Names a condition.</typeparam>
internal sealed class Debounce<TKey>
    where TKey : notnull
{
    private Dictionary<TKey, TimeSpan> _since = [];
    private TimeSpan _now;

    /// <summary>Returns for how long a condition had held at the last look; zero if it did not.</summary>
    public TimeSpan this[TKey key] => _since.TryGetValue(key, out var since) ? _now - since : TimeSpan.Zero;

    /// <summary>Records the conditions that hold now.</summary>
    /// <param name="holding">The conditions.</param>
    /// <param name="now">The current time.</param>
    /// <param name="began">Returns when a new condition began; null if that is not known.</param>
    public void Look(IEnumerable<TKey> holding, TimeSpan now, Func<TKey, TimeSpan?>? began = null)
    {
        TimeSpan SinceOf(TKey key) => _since.TryGetValue(key, out var since) ? since : began?.Invoke(key) ?? now;
        (_since, _now) = (holding.Distinct().ToDictionary(key => key, SinceOf), now);
    }
}
