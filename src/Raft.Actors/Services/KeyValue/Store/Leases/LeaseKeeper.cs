using System.Text;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>
/// Keeps the time of the leases for the leader of one term: it renews open leases in memory, closes those that have been silent
/// for long, and ends those whose time is up (docs/design/store.md).
/// </summary>
internal sealed class LeaseKeeper
{
    /// <summary>The most bytes of an encoded <see cref="LeaseMark"/>, and of the rest of its command.</summary>
    private const int MarkBytes = 40;

    /// <summary>The most leases that one page of a limited client looks at.</summary>
    private const int MaxSearched = 10_000;

    /// <summary>Log time is rounded down to milliseconds, by the node and by its state machine.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(2);

    private readonly LeaseTable _table;
    private readonly KeySpace _keys;
    private readonly ILeaderTerm _leader;
    private readonly Dictionary<long, Tracked> _tracked = [];
    private readonly SortedSet<(TimeSpan Due, long Id)> _timers = [];
    private readonly DistantLeases _distant;
    private readonly TimeSpan _ledSince;

    /// <summary>The log time of the newest entry of the keeper's own, applied or not.</summary>
    private TimeSpan _appendedAt;
    private int _closed;

    public LeaseKeeper(LeaseTable table, KeySpace keys, ILeaderTerm leader)
    {
        (_table, _keys, _leader) = (table, keys, leader);
        _ledSince = leader.LogTime;
        table.Changed = OnChanged;
        _distant = new DistantLeases(table.Implicits);
        var takesOver = table.Implicits.AreOfEarlierHistory(leader.Term);
        foreach (var lease in _distant.FirstEnd is null ? table.All : table.Renewable)
        {
            if (lease.IsInheritedIn(leader.Term)) takesOver = true;
            else OnChanged(lease.Id);
        }

        if (takesOver) Append(new LeaseTimeRecord { TakesOver = true });
    }

    /// <summary>
    /// Renews a lease in memory, if the log tells later leaders to expect that, and no entry that says otherwise is under way.
    /// </summary>
    public StoreResult KeepAlive(long id)
    {
        if (_table.Find(id) is not { } lease) return LeaseTable.NotFound(id);
        if (!_tracked.TryGetValue(id, out var tracked) || !lease.IsOpen || tracked.Due is null)
            return new StoreResult { Outcome = StoreOutcome.NeedsEntry };
        Track(lease, _leader.LogTime);
        return LeaseTable.Alive(lease);
    }

    public StoreResult Describe(LeaseQuery query)
    {
        if (_table.Find(query.Id) is not { } lease) return LeaseTable.NotFound(query.Id);
        var (state, limit, bytes) = (StateOf(lease), Math.Clamp(query.KeyLimit, 0, KeyValueStore.MaxRangeKeys), 0);
        foreach (var key in _keys.AttachedTo(lease.Id, query.KeysAfter))
        {
            bytes += Encoding.UTF8.GetByteCount(key) + KeyValueStore.RangeKeyOverhead;
            if (state.Keys.Count == limit || bytes > KeyValueStore.MaxRangeBytes)
                return new StoreResult { Leases = { state }, More = true };
            state.Keys.Add(key);
        }

        return new StoreResult { Leases = { state } };
    }

    /// <summary>Returns the milliseconds that a lease has left.</summary>
    public long RemainingOf(Lease lease) => StateOf(lease).Remaining;

    public StoreResult List(LeaseRange range)
    {
        var limit = Math.Clamp(range.Limit, 1, KeyValueStore.MaxRangeKeys);
        Lease[] leases = [.. _table.After(range.After).Take(limit + 1)];
        return new StoreResult { Leases = { leases.Take(limit).Select(StateOf) }, More = leases.Length > limit };
    }

    /// <summary>Lists the leases of a scope. A page may be empty, so it names the lease after which the next starts.</summary>
    public StoreResult List(LeaseRange range, KeyScope scope)
    {
        var (page, limit, searched) = (new StoreResult(), Math.Clamp(range.Limit, 1, KeyValueStore.MaxRangeKeys), 0);
        foreach (var lease in _table.After(range.After))
        {
            var isListed = _table.IsIn(scope, lease);
            page.More = searched++ == MaxSearched || (isListed && page.Leases.Count == limit);
            if (page.More) break;
            if (isListed) page.Leases.Add(StateOf(lease));
            page.Lease = lease.Id;
        }

        return page;
    }

    /// <summary>Returns why a limited client may not ask for a lease; null if it may.</summary>
    public StoreResult? Refusal(Scope? scope, long id) => scope is null ? null : _table.RefusalToUse(KeyScope.Of(scope), id);

    /// <inheritdoc cref="ILeaderTasks.Continue"/>
    public TimeSpan? Continue()
    {
        if (NextDue is null) return null;
        var now = _leader.LogTime;
        foreach (var id in HasRoom ? _distant.TakeNear(now) : [])
        {
            if (!_tracked.ContainsKey(id) && _table.FindImplicit(id) is { } near && !near.IsInheritedIn(_leader.Term))
                Track(near, near.RenewedAt);
        }

        while (IsDue(now)) Append(Settle(now));
        if (NextDue is not { } next) return null;
        if (RecordingDue() <= now) Append(new LeaseTimeRecord());
        return RecordingDue() is { } recording && recording < next ? recording : next;
    }

    public void End() => _table.Changed = null;

    /// <summary>Whether the ends of few enough leases are under way to read more.</summary>
    private bool HasRoom => _tracked.Count - _timers.Count < 4 * DistantLeases.Few;

    private TimeSpan? NextDue => _timers.Count > 0 && !(NextRead < _timers.Min.Due) ? _timers.Min.Due : NextRead;

    private TimeSpan? NextRead => HasRoom ? _distant.FirstEnd : null;

    private bool IsDue(TimeSpan now) => _timers.Count > 0 && _timers.Min.Due <= now;

    /// <summary>
    /// Closed leases count in log time, of which a restart forgets what no entry has. Recording it after ever longer pauses keeps
    /// half of each term, however short, and lets an idle group hibernate.
    /// </summary>
    private TimeSpan? RecordingDue()
    {
        if (_closed == 0 && _distant.FirstEnd is null) return null;
        var recorded = Max(_ledSince, Max(_appendedAt, _leader.RecordedTime));
        var pause = Max(recorded - _ledSince, 2 * _leader.Limits.HeartbeatInterval);
        return recorded + (pause < _leader.Limits.TimeRecordInterval ? pause : _leader.Limits.TimeRecordInterval);
    }

    /// <summary>Collects the leases that are due, as many as one entry should have.</summary>
    private LeaseTimeRecord Settle(TimeSpan now)
    {
        var record = new LeaseTimeRecord();
        var (room, keys) = (Math.Max(1, (_leader.Limits.MaxEntryBytes / MarkBytes) - 1), 0);
        for (; room > 0 && keys < KeyValueStore.MaxDeletedKeys && IsDue(now); room--)
        {
            var id = _timers.Min.Id;
            var tracked = _tracked[id];
            _timers.Remove(_timers.Min);
            _tracked[id] = tracked with { Due = null };
            var renewedAt = Lease.Milliseconds(tracked.RenewedAt);
            var mark = new LeaseMark { Id = id, Revision = tracked.Lease.Revision, RenewedAt = renewedAt };
            var isOver = EndOf(tracked.Lease, tracked.RenewedAt) <= now;
            (isOver ? record.Expired : record.Closed).Add(mark);
            if (isOver) keys += 1 + _keys.CountOf(id);
        }

        return record;
    }

    private void Append(LeaseTimeRecord record)
    {
        _appendedAt = _leader.LogTime;
        _leader.Append(new Command { TimeRecord = record }.ToByteArray());
    }

    /// <summary>A renewal in memory may be newer than one in the log that is applied after it.</summary>
    private void OnChanged(long id)
    {
        if (_table.FindAny(id) is not { } lease) Forget(id);
        else if (_tracked.Count < DistantLeases.Few || _tracked.ContainsKey(id) || !_distant.TryAdd(lease))
            Track(lease, Max(lease.RenewedAt, _tracked.GetValueOrDefault(id).RenewedAt));
    }

    private void Track(Lease lease, TimeSpan renewedAt)
    {
        Forget(lease.Id);
        var due = EndOf(lease, renewedAt);

        // Otherwise the next leader would begin the whole time to live anew.
        var silence = Max(lease.TimeToLive / 2, _leader.Limits.TimeRecordInterval);
        if (lease.IsOpen && silence < lease.TimeToLive) due = renewedAt + silence;
        _tracked[lease.Id] = new Tracked(lease, renewedAt, due);
        _timers.Add((due, lease.Id));
        if (!lease.IsOpen) _closed++;
    }

    private void Forget(long id)
    {
        if (!_tracked.Remove(id, out var tracked)) return;
        if (tracked.Due is { } due) _timers.Remove((due, id));
        if (!tracked.Lease.IsOpen) _closed--;
    }

    /// <summary>The clocks of the leaders may be fast while that of the holder is slow.</summary>
    private TimeSpan EndOf(Lease lease, TimeSpan renewedAt)
    {
        var drift = _leader.Limits.ClockDrift;
        var lasts = lease.TimeToLive * ((1 + drift) / (1 - drift));
        return renewedAt + TimeSpan.FromMilliseconds(Lease.Milliseconds(lasts) + 1) + Rounding;
    }

    private LeaseState StateOf(Lease lease)
    {
        var silence = _tracked.TryGetValue(lease.Id, out var tracked) ? _leader.LogTime - tracked.RenewedAt
            : lease.IsInheritedIn(_leader.Term) ? TimeSpan.Zero
            : _leader.LogTime - lease.RenewedAt;
        var granted = Lease.Milliseconds(lease.TimeToLive);
        return new LeaseState
        {
            Id = lease.Id,
            TimeToLive = granted,
            Remaining = Math.Clamp(granted - Lease.Milliseconds(silence), 0, granted),
            KeyCount = _keys.CountOf(lease.Id),
        };
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;

    /// <param name="Lease">What the log says of the lease.</param>
    /// <param name="RenewedAt">The log time of its last renewal, in the log or in memory.</param>
    /// <param name="Due">When it is closed or ended; null while the entry that does so is under way.</param>
    private readonly record struct Tracked(Lease Lease, TimeSpan RenewedAt, TimeSpan? Due);
}
