using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.Tables;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>
/// An index of the leases that puts with a time to live have made. There can be as many as keys, so a leader reads only those
/// that end next.
/// </summary>
internal sealed class ImplicitLeases(StateTables tables)
{
    /// <summary>Stands for the end of an open lease, of which the log knows none.</summary>
    private const long Open = 0;

    private readonly StoredMap<bool> _byEnd = tables.Add(StoreTables.ImplicitLeasesByEnd, RowFormats.None);

    /// <summary>How many of the leases each term has changed last.</summary>
    private readonly Dictionary<long, long> _ofTerms = [];

    public long Count { get; private set; }

    /// <summary>The ids of those that a client has renewed.</summary>
    public IEnumerable<long> OpenOnes => _byEnd.KeysIn(KeyRange.WithPrefix(RowKey.Of(Open))).Select(RowKey.LastNumberIn);

    /// <summary>Returns the position of a lease in the order of their ends.</summary>
    public static string PositionOf(Lease lease) =>
        RowKey.Of(lease.IsOpen ? Open : Lease.Milliseconds(lease.RenewedAt + lease.TimeToLive)) + RowKey.Of(lease.Id);

    /// <summary>Returns the log time before which the lease at a position does not end.</summary>
    public static TimeSpan EndAt(string position) => TimeSpan.FromMilliseconds(RowKey.NumberIn(position));

    public IEnumerable<string> PositionsAfter(string position) => _byEnd.KeysIn(KeyRange.All.After(position));

    /// <summary>Whether some are from before a restore, and so inherited although they are closed.</summary>
    public bool AreOfEarlierHistory(Term term) => _ofTerms.Keys.Any(of => Lease.IsOfEarlierHistory(new Term(of), term));

    public void Replace(Lease? before, Lease? after)
    {
        if (before is { } former) _byEnd.Remove(PositionOf(former));
        if (after is { } next) _byEnd.Set(PositionOf(next), true);
        if (before is not null) Add(before.Value.Term.Value, -1);
        if (after is not null) Add(after.Value.Term.Value, 1);
    }

    public void Summarize(Totals totals)
    {
        foreach (var (term, count) in _ofTerms) totals[$"implicit leases of {term:x}"] = count;
    }

    public void Resume(Totals totals)
    {
        _ofTerms.Clear();
        Count = 0;
        foreach (var (term, count) in totals.Under("implicit leases of "))
            Add(long.Parse(term, NumberStyles.HexNumber, CultureInfo.InvariantCulture), count);
    }

    private void Add(long term, long change)
    {
        Count += change;
        if ((_ofTerms[term] = _ofTerms.GetValueOrDefault(term) + change) == 0) _ofTerms.Remove(term);
    }
}
