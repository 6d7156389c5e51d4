using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A bootstrap would use the indexes of an abandoned group again, which were fencing tokens.</summary>
public sealed class AbandonedGroupTests : BootstrapScenario
{
    private static readonly ClusterRecovery Refused =
        new(new ClusterId("rescue"), []) { Former = [new ClusterId("old")], BeginsEmpty = true, Refusal = "it has expired" };

    [Fact]
    public void A_node_whose_recovery_is_refused_plans_no_bootstrap()
    {
        StartBootstrapping(recovery: Refused);
        Present(N2);
        Present(N3);

        AdvanceBy(2);

        Assert.Empty(Disk.Events.OfType<BootstrapPromised>());
        Assert.EndsWith("because it has expired; recover the service again", WhyAbsent(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_whose_recovery_is_refused_joins_no_bootstrap()
    {
        StartBootstrapping("raft.node-id = n4", Refused);
        TakeAll();

        N2.Sends(new ProposeBootstrap(PlanOf(N2, N3)));

        N2.ExpectsNothing();
        Assert.Empty(Disk.Events.OfType<BootstrapPromised>());
    }

    [Fact]
    public void A_node_whose_recovery_is_refused_tells_the_others()
    {
        StartBootstrapping(recovery: Refused);
        TakeAll();

        Advance(Interval);

        Assert.True(N2.Expects<BootstrapPresence>().IsAbandoned);
    }

    [Fact]
    public void Enough_empty_nodes_plan_no_bootstrap_beside_such_a_node()
    {
        StartBootstrapping();
        N4.Sends(new BootstrapPresence(ParticipantOf(N4), Expect: 3) { IsAbandoned = true });
        Present(N2);
        Present(N3);

        AdvanceBy(2);

        Assert.Empty(Disk.Events.OfType<BootstrapPromised>());
        Assert.EndsWith("waits for a recovery on n4", WhyAbsent(), StringComparison.Ordinal);
    }
}
