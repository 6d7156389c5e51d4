using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tables;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>The leases of the store, and their commands. Only a command ends a lease, so all nodes end it at one index.</summary>
internal sealed class LeaseTable(StateTables tables, KeySpace keys)
{
    /// <summary>About the memory of a lease.</summary>
    private const int LeaseBytes = 128;

    /// <summary>Begins the keys of implicit leases, which so follow those of the granted ones.</summary>
    private const string Implicit = "i";

    private static readonly RowFormat<Lease> Format = new(
        static (row, _, lease) => SnapshotRecords.Write(row, new Item { Granted = lease.ToItem() }),
        static row => Lease.Of(SnapshotRecords.Read(Item.Parser, row).Granted),
        static _ => 0);

    private readonly StoredMap<Lease> _leases = tables.Add(StoreTables.Leases, Format);

    public ImplicitLeases Implicits { get; } = new(tables);

    /// <summary>The number of granted leases. Only the quota limits the implicit ones.</summary>
    public int Count { get; private set; }

    /// <summary>The granted and the implicit leases. None may be changed meanwhile.</summary>
    public IEnumerable<Lease> All => _leases.In(KeyRange.All).Select(static row => row.Value);

    /// <summary>The granted leases, and the implicit ones that are open. None may be changed meanwhile.</summary>
    public IEnumerable<Lease> Renewable => After(0).Concat(Implicits.OpenOnes.Select(id => FindImplicit(id)!.Value));

    /// <summary>The expiries that this instance has applied. It is not part of the state.</summary>
    public long Expired { get; private set; }

    public long Bytes => (Count + Implicits.Count) * LeaseBytes;

    /// <summary>Is called with the id of each lease that a command has granted, changed or ended.</summary>
    public Action<long>? Changed { get; set; }

    public static StoreResult NotFound(long id) => new() { Outcome = StoreOutcome.LeaseNotFound, Lease = id };

    public static StoreResult Alive(Lease lease) => new() { Lease = lease.Id, TimeToLive = Lease.Milliseconds(lease.TimeToLive) };

    /// <summary>Returns a lease that a client names.</summary>
    public Lease? Find(long id) => id > 0 ? FindAny(id) : null;

    public Lease? FindAny(long id) => FindGranted(id) ?? FindImplicit(id);

    public Lease? FindImplicit(long id) => id != 0 && Implicits.Count > 0 ? _leases.Find(Implicit + KeyOf(id)) : null;

    /// <summary>Returns a key's own time to live in milliseconds; 0 if it has none.</summary>
    public long TimeToLiveOf(StoredKey key) => FindImplicit(key.Lease) is { } lease ? Lease.Milliseconds(lease.TimeToLive) : 0;

    /// <summary>The granted leases after an id, in order. None may be added or removed meanwhile.</summary>
    public IEnumerable<Lease> After(long id) =>
        _leases.In(new KeyRange("", Implicit).After(KeyOf(Math.Max(id, 0)))).Select(static row => row.Value);

    /// <summary>Returns why a key can't be attached to a lease; null if it can, or if the id is 0.</summary>
    public StoreResult? RefusalToAttach(long id, StoredKey current) =>
        id == 0 ? null
        : Find(id) is null ? NotFound(id)
        : current.Lease != id && keys.CountOf(id) >= KeyValueStore.MaxDeletedKeys
            ? new StoreResult { Outcome = StoreOutcome.LeaseIsFull, Lease = id }
        : null;

    /// <summary>
    /// Returns whether a limited client may use a lease. Ids are easy to guess, so a lease without keys is only for the scope
    /// with which it was granted.
    /// </summary>
    public bool IsIn(KeyScope scope, Lease lease) =>
        keys.CountOf(lease.Id) == 0 ? lease.Scope == scope.Id : scope.ContainsAll(after => keys.AttachedTo(lease.Id, after));

    /// <summary>Returns why a client may not name some leases; null if it may, or if it has no scope.</summary>
    public StoreResult? RefusalToUse(KeyScope? scope, params IEnumerable<long> ids) =>
        scope is not null && ids.FirstOrDefault(id => Find(id) is { } lease && !IsIn(scope, lease)) is not 0 and var foreign
            ? new StoreResult { Outcome = StoreOutcome.LeaseOutOfScope, Lease = foreign }
            : null;

    /// <summary>The id is the entry's index, which no other lease gets, not even after a restore.</summary>
    public StoreResult Grant(CommandContext context, long milliseconds, long scope) =>
        !Lease.IsTimeToLive(milliseconds)
            ? new StoreResult { Outcome = StoreOutcome.Invalid }
            : Open(
                context,
                new Lease { Id = context.Index.Value, TimeToLive = TimeSpan.FromMilliseconds(milliseconds), Scope = scope });

    /// <summary>
    /// Makes the lease of a put. Only an entry can renew it (see <see cref="Lease.IsOpen"/>), so a new leader knows of all its
    /// renewals and need not extend it.
    /// </summary>
    /// <returns>Its id: the entry's index, or an unused negative number if an earlier put of the entry has that.</returns>
    public long AddImplicit(CommandContext context, long milliseconds)
    {
        var id = FindImplicit(context.Index.Value) is null ? context.Index.Value
            : _leases.In(new KeyRange(Implicit + KeyOf(long.MinValue))).Select(row => row.Value.Id).FirstOrDefault() - 1;
        var timeToLive = TimeSpan.FromMilliseconds(milliseconds);
        Set(context, new Lease { Id = id, TimeToLive = timeToLive, RenewedAt = context.Time, IsImplicit = true });
        return id;
    }

    /// <summary>Ends the implicit leases without keys. That waits for the end of a command, which may be undone.</summary>
    public void EndVacated()
    {
        while (keys.Vacated.TryDequeue(out var id))
        {
            if (keys.CountOf(id) == 0 && FindImplicit(id) is not null) Remove(id);
        }
    }

    public StoreResult Renew(CommandContext context, long id) => Find(id) is { } lease ? Open(context, lease) : NotFound(id);

    public StoreResult Revoke(CommandContext context, long id)
    {
        if (Find(id) is null) return NotFound(id);
        End(context, id);
        return new StoreResult { Lease = id };
    }

    /// <summary>
    /// Applies what a leader has found. This entry was made after its election, and so after every renewal that an earlier leader
    /// has acknowledged: inherited leases count from its time.
    /// </summary>
    public StoreResult RecordTime(CommandContext context, LeaseTimeRecord record)
    {
        Lease[] inherited = record.TakesOver ? [.. InheritedIn(context.Term)] : [];
        foreach (var lease in inherited) Set(context, lease with { RenewedAt = context.Time, IsOpen = false });
        foreach (var mark in record.Closed)
        {
            var renewedAt = TimeSpan.FromMilliseconds(Math.Clamp(mark.RenewedAt, 0, Lease.Milliseconds(context.Time) + 1));
            if (Unchanged(mark) is { } lease) Set(context, lease with { RenewedAt = renewedAt, IsOpen = false });
        }

        foreach (var mark in record.Expired)
        {
            if (Unchanged(mark) is null) continue;
            End(context, mark.Id);
            Expired++;
        }

        return new StoreResult();
    }

    public IStateCapture Capture() => _leases.Capture();

    public void Restore(LeaseItem item) => Store(Lease.Of(item));

    /// <summary>The leases of which the leader of a term may not know all renewals.</summary>
    public IEnumerable<Lease> InheritedIn(Term term) =>
        (Implicits.AreOfEarlierHistory(term) ? All : Renewable).Where(lease => lease.IsInheritedIn(term));

    public void Summarize(Totals totals)
    {
        totals["leases"] = Count;
        Implicits.Summarize(totals);
    }

    public void Resume(Totals totals)
    {
        Count = (int)totals["leases"];
        Implicits.Resume(totals);
    }

    /// <summary>The order of these keys is that of the ids, with the negative ones last.</summary>
    private static string KeyOf(long id) => id.ToString("x16", CultureInfo.InvariantCulture);

    private Lease? FindGranted(long id) => Count > 0 ? _leases.Find(KeyOf(id)) : null;

    /// <summary>A renewal may have entered the log before the time record, although the leader had not applied it.</summary>
    private Lease? Unchanged(LeaseMark mark) => FindAny(mark.Id) is { } lease && lease.Revision == mark.Revision ? lease : null;

    private StoreResult Open(CommandContext context, Lease lease)
    {
        Set(context, lease with { RenewedAt = context.Time, IsOpen = true });
        return Alive(lease);
    }

    private void Set(CommandContext context, Lease lease)
    {
        Store(lease with { Revision = context.Index.Value, Term = context.Term });
        Changed?.Invoke(lease.Id);
    }

    private void Store(Lease lease)
    {
        if (lease.IsImplicit) Implicits.Replace(FindImplicit(lease.Id), lease);
        else if (FindGranted(lease.Id) is null) Count++;
        _leases.Set(lease.IsImplicit ? Implicit + KeyOf(lease.Id) : KeyOf(lease.Id), lease);
    }

    private void End(CommandContext context, long id)
    {
        foreach (var key in keys.AttachedTo(id).ToArray())
        {
            keys.Replace(key, keys.Find(key), next: default);
            context.Publish(key, value: null);
        }

        Remove(id);
    }

    private void Remove(long id)
    {
        var isGranted = FindGranted(id) is not null;
        if (isGranted) Count--;
        else Implicits.Replace(FindImplicit(id), after: null);
        _leases.Remove(isGranted ? KeyOf(id) : Implicit + KeyOf(id));
        Changed?.Invoke(id);
    }
}
