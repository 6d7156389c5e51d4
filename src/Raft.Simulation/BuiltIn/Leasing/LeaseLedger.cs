using System.Buffers;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tables;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Leasing;

/// <summary>Compares, in true time, what clients were promised with when the log has ended their leases.</summary>
internal sealed class LeaseLedger(SimulatedGroup group)
{
    private const string Source = "docs/design/store.md";

    /// <summary>Several times the longest time to live, which one change of leader may begin again.</summary>
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Applies each entry when the first node does.</summary>
    private readonly KeyValueStore _store = new();
    private readonly Dictionary<long, Life> _leases = [];
    private readonly SortedSet<long> _alive = [];
    private readonly List<(StoreCall Call, long Step)> _ownCalls = [];
    private readonly Dictionary<ByteString, (StoreResult Result, long Step)> _lastApplied = [];
    private long _applied;

    public WorkloadRule NotEarly { get; } = new("leases never end early", group, Source);

    public WorkloadRule InTheEnd { get; } = new("silent leases end", group, Source);

    /// <summary>The keys with a time to live.</summary>
    public ExpiryLedger Keys => field ??= new(group, key => _ownCalls.Add((new StoreCall.Expire(key), group.Loop.Steps)));

    /// <summary>What the store has done without a client, and at which steps.</summary>
    public IReadOnlyList<(StoreCall Call, long Step)> OwnCalls => _ownCalls;

    public int Alive => _alive.Count + Keys.Alive;

    private int Version => _store.Version;

    /// <returns>Whether no node has applied the entry before.</returns>
    public bool OnApplied(CommandContext context, ReadOnlyMemory<byte> bytes)
    {
        if (context.Index.Value <= _applied) return false;
        (_applied, var version) = (context.Index.Value, Version);
        var again = context.Again();
        var result = StoreResult.Parser.ParseFrom(_store.Apply(again, bytes).Span);
        if (version == 0 && Version > 0) _ownCalls.Add((new StoreCall.Upgrade(), group.Loop.Steps));
        var command = Command.Parser.ParseFrom(bytes.Span);
        if (command.HasGrantLease) OnGranted(_applied, TimeSpan.FromMilliseconds(command.GrantLease));
        if (command.HasRevokeLease) _alive.Remove(command.RevokeLease);
        Keys.OnApplied(command, again.Published);
        if (command.TimeRecord is { Expired.Count: > 0 }) FindExpired();
        command.Version = 0;
        _lastApplied[command.ToByteString()] = (result, group.Loop.Steps);
        return true;
    }

    /// <summary>Returns the result of a client's command, and the step that applied it last; null if none did.</summary>
    public (StoreResult Result, long Step)? FateOf(ReadOnlyMemory<byte> command) =>
        _lastApplied.TryGetValue(ByteString.CopyFrom(command.Span), out var fate) ? fate : null;

    /// <summary>A client has learned that its grant or keep-alive, which it sent at this time, has succeeded.</summary>
    public void OnPromised(long lease, TimeSpan sentAt)
    {
        var life = _leases[lease];
        if (life.RenewedAt > sentAt) return;
        life.RenewedAt = sentAt;
        Compare(lease, life);
    }

    /// <summary>No fault has happened, and no client has begun anything, since this time.</summary>
    public void RequireEnds(TimeSpan calmSince)
    {
        var overdue = group.Loop.Now - RenewalTimeout;
        if (calmSince <= overdue) Keys.RequireNone();
        foreach (var lease in _alive.Where(id => !InTheEnd.Holds(calmSince > overdue || _leases[id].RenewedAt > overdue)))
        {
            InTheEnd.Violated(
                $"lease {lease} of {_leases[lease].TimeToLive} was not renewed for {RenewalTimeout}, while only leaders changed",
                "it is still alive");
        }
    }

    private void OnGranted(long lease, TimeSpan timeToLive)
    {
        _leases.Add(lease, new Life(timeToLive));
        _alive.Add(lease);
    }

    /// <summary>Only a leader answers queries of leases, so this reads a snapshot.</summary>
    private void FindExpired()
    {
        var tables = new StateTables();
        var (written, keys, version) = (new ArrayBufferWriter<byte>(), new KeySpace(tables), 0);
        ((IStateMachine)_store).TakeSnapshot(written);
        var (snapshot, left) = (new ReadOnlySequence<byte>(written.WrittenMemory), new LeaseTable(tables, keys));
        StoreSnapshot.Read(ref snapshot, ref version, left, keys);
        Keys.RequireOneForEachKey(left.All.Count(lease => lease.IsImplicit));
        foreach (var lease in _alive.Where(id => left.Find(id) is null).ToArray())
        {
            _alive.Remove(lease);
            _ownCalls.Add((new StoreCall.End(lease), group.Loop.Steps));
            _leases[lease].ExpiredAt = group.Loop.Now;
            Compare(lease, _leases[lease]);
        }
    }

    /// <summary>The time to live must have passed on the slowest clock that a holder may have.</summary>
    private void Compare(long lease, Life life)
    {
        if (life is not { RenewedAt: { } renewedAt, ExpiredAt: { } expiredAt }) return;
        var until = renewedAt + (life.TimeToLive / (1 - group.Settings.MaxClockDrift));
        if (NotEarly.Holds(expiredAt >= until)) return;
        NotEarly.Violated(
            $"lease {lease} of {life.TimeToLive} was renewed by a request of {renewedAt}, so a slow holder counts until {until}",
            $"it expired at {expiredAt}");
    }

    private sealed class Life(TimeSpan timeToLive)
    {
        public TimeSpan TimeToLive => timeToLive;

        /// <summary>When the newest acknowledged grant or keep-alive was sent.</summary>
        public TimeSpan? RenewedAt { get; set; }

        public TimeSpan? ExpiredAt { get; set; }
    }
}
