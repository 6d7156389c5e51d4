using Akka.Actor;
using Akka.TestKit.TestActors;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Monitoring;

/// <summary>The publishers of a process with two groups.</summary>
public sealed class MonitoringRequestsTests : PatientTestKit
{
    private static readonly GroupId Orders = new("orders");

    [Fact]
    public void Only_a_group_that_is_monitored_has_a_publisher_and_it_ends_with_the_node()
    {
        var (orders, stock) = (Sys.ActorOf(BlackHoleActor.Props), Sys.ActorOf(BlackHoleActor.Props));
        var requests = MonitoringRequests.Of(Sys, CreateTestProbe());
        var publisher = Props.Create(() => new Publisher(TestActor));
        requests.Tell(new MonitoredNode(new GroupId("stock"), stock, publisher));
        requests.Tell(new MonitoredNode(Orders, orders, publisher));

        requests.Tell(new MonitoringRequested(IsWatched: false) { Group = new GroupId("unknown") });
        requests.Tell(new MonitoringRequested(IsWatched: true) { Group = Orders });

        Assert.Equal(Orders, ExpectMsg<MonitoringRequested>().Group);
        var running = Watch(LastSender);
        Assert.Equal([running], ((ActorRefWithCell)requests).Children);
        Sys.Stop(orders);
        ExpectTerminated(running);
    }

    private sealed class Publisher(IActorRef test) : UntypedActor
    {
        protected override void OnReceive(object message) => test.Tell(message);
    }
}
