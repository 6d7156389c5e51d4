using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.TestKit.Xunit2;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Reporting;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Reporting;

public sealed class PeerReporterTests() : TestKit("""
    akka.scheduler.implementation = "Raft.Actors.Tests.Fixtures.VirtualTime, Raft.Actors.Tests"
    akka.loglevel = INFO
    """)
{
    private static readonly Address N1 = new("akka.tcp", "app", "n1", 4053);
    private static readonly Address N2 = new("akka.tcp", "app", "n2", 4053);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_peer_that_stays_out_of_reach_is_named_once_and_then_warned_of_once(bool peerConnects)
    {
        Func<Address, RaftMember?> nodeAt = address => new RaftMember(new NodeId(address.Host!), address.Host!, 4053);
        var reporter = ActorOfAsTestActorRef<PeerReporter>(Props.Create(() => new PeerReporter(nodeAt)));
        var refused = new InvalidOperationException("Connection refused tcp://app@n2:4053");
        Sys.EventStream.Subscribe(TestActor, typeof(Info));
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        for (var second = 0; second < 60; second++)
        {
            reporter.Receive(new AssociationErrorEvent(refused, N1, N2, false, LogLevel.WarningLevel));
            if (peerConnects) reporter.Receive(new AssociatedEvent(N1, N2, inbound: true));
            ((VirtualTime)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));
        }

        reporter.Receive(new AssociatedEvent(N1, N2, false));

        Assert.Equal("n1 waits for n2 at n2:4053 (Connection refused)", $"{ExpectMsg<Info>().Message}");
        Assert.StartsWith(
            "n1 has not reached n2 at n2:4053 for 30 s", $"{ExpectMsg<Warning>().Message}", StringComparison.Ordinal);
        Assert.Equal("n1 reaches n2", $"{ExpectMsg<Info>().Message}");
    }
}
