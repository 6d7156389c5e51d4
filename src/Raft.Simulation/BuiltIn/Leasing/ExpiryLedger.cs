using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Watching;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Leasing;

/// <summary>Follows the keys with a time to live through the changes that the store publishes, in true time.</summary>
/// <param name="group">The group.</param>
/// <param name="onExpired">Learns of each key that expires.</param>
internal sealed class ExpiryLedger(SimulatedGroup group, Action<string> onExpired)
{
    private readonly Dictionary<string, TimeSpan> _sentAt = [];
    private readonly SortedDictionary<string, (TimeSpan SentAt, TimeSpan TimeToLive)> _keys = new(StringComparer.Ordinal);

    public WorkloadRule OnTime { get; } = new("keys live for their time", group, "docs/leases.md");

    public int Alive => _keys.Count;

    /// <summary>A client is about to send a put with a value that no other request has.</summary>
    public void OnSending(string value) => _sentAt[value] = group.Loop.Now;

    public void OnApplied(Command command, IEnumerable<Change> changes)
    {
        foreach (var change in changes)
        {
            var key = change.Topic;
            if (_keys.Remove(key, out var former) && command.TimeRecord is not null) OnExpired(key, former);
            if (change.Value is not null && command.ExpiringTxn?.Then.FirstOrDefault(put => put.Key == key) is
                { HasTimeToLive: true } expiring)
                _keys[key] = (_sentAt[expiring.Value.ToStringUtf8()], TimeSpan.FromMilliseconds(expiring.TimeToLive));
        }
    }

    /// <summary>The store has so many implicit leases.</summary>
    public void RequireOneForEachKey(int leases)
    {
        if (!OnTime.Holds(leases == _keys.Count))
            OnTime.Violated($"{_keys.Count} keys have a time to live", $"the store keeps {leases} leases for such keys");
    }

    /// <summary>For much longer than any time to live, only leaders have changed.</summary>
    public void RequireNone()
    {
        if (!OnTime.Holds(_keys.Count == 0))
            OnTime.Violated($"the time to live of {string.Join(", ", _keys.Keys)} is long over", "the store has not deleted it");
    }

    private void OnExpired(string key, (TimeSpan SentAt, TimeSpan TimeToLive) put)
    {
        onExpired(key);
        var until = put.SentAt + (put.TimeToLive / (1 - group.Settings.MaxClockDrift));
        if (OnTime.Holds(group.Loop.Now >= until)) return;
        OnTime.Violated(
            $"{key} was put for {put.TimeToLive} by a request of {put.SentAt}, so a slow client counts until {until}",
            $"it expired at {group.Loop.Now}");
    }
}
