using System.Collections.ObjectModel;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tables;

/// <summary>
/// What the runtime needs of a state machine whose bulk is in tables. Its snapshots consist of a head and the rows of those
/// tables. To open a store, the runtime restores the head alone, attaches the store, and calls <paramref name="Resume"/>.
/// </summary>
/// <param name="Tables">The tables.</param>
/// <param name="CaptureHead">Captures what a snapshot has before the rows. Another thread writes and disposes it.</param>
/// <param name="Summarize">Adds the totals that restoring the rows would add up.</param>
/// <param name="Resume">Takes those totals back.</param>
internal sealed record StoredState(
    StateTables Tables, Func<IStateCapture> CaptureHead, Action<Totals> Summarize, Action<Totals> Resume)
{
    /// <summary>Whether its rows are hardly ever replaced, so that keeping them in memory for longer saves no writes.</summary>
    public bool MostlyAppends { get; init; }
}

/// <summary>Named numbers that are stored with each commit. One that is missing is 0.</summary>
internal sealed class Totals(IDictionary<string, long> numbers)
{
    /// <summary>Those of an empty state.</summary>
    public static Totals None { get; } = new(ReadOnlyDictionary<string, long>.Empty);

    public long this[string name]
    {
        get => numbers.TryGetValue(name, out var number) ? number : 0;
        set => numbers[name] = value;
    }

    /// <summary>Returns the totals whose names have a prefix, without that prefix.</summary>
    public IEnumerable<(string Name, long Number)> Under(string prefix) =>
        from total in numbers
        where total.Key.StartsWith(prefix, StringComparison.Ordinal)
        select (total.Key[prefix.Length..], total.Value);
}
