using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.Tables;
using Raft.Actors.Tests.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Telemetry;

public sealed class LimitUseTests
{
    [Fact]
    public void The_largest_lease_is_reported_until_its_keys_are_gone()
    {
        var keys = new KeySpace(new StateTables());
        for (var i = 0; i < 2500; i++) keys.Replace($"{i}", current: default, new StoredKey([], 1, 1, 1, i < 1400 ? 7 : 8));
        Assert.Equal(1400, keys.MostAttached.Read().Used);

        foreach (var key in keys.AttachedTo(7).ToArray()) keys.Replace(key, keys.Find(key), next: default);

        Assert.Equal(1100, keys.MostAttached.Read().Used);
    }

    [Fact]
    public void Limits_travel_with_a_status_and_with_diagnostics()
    {
        LimitUse[] limits = [new(LimitNames.Leases, 4, 5)];
        var status = Samples.All.OfType<NodeStatus>().First() with { Limits = limits };
        var diagnostics = Samples.All.OfType<NodeDiagnostics>().First() with { Limits = limits };

        Assert.Equal(limits, Assert.IsType<NodeStatus>(Bytes.RoundTrip(status)).Limits);
        Assert.Equal(limits, Assert.IsType<NodeDiagnostics>(Bytes.RoundTrip(diagnostics)).Limits);
    }
}
