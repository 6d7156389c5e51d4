using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>All messages come from a process that has proven that it is n2.</summary>
public sealed class ProvenSenderTests : RaftScenario
{
    public ProvenSenderTests() => PeerProofs.Of(Sys).Transport = new FixedProofs(_ => "n2");

    [Fact]
    public void A_member_speaks_for_itself_and_for_no_other()
    {
        Node();

        N3.Heartbeats(term: 9);
        N2.Heartbeats(term: 1);

        Assert.Equal(new Term(1), N2.Expects<AppendAccepted>().Term);
        N3.ExpectsNothing();
    }

    [Fact]
    public void A_process_can_not_keep_the_groups_of_another_one_asleep()
    {
        var signals = new ProcessSignals(epoch: 1);
        Func<IEnumerable<IActorRef>> nobody = () => [];
        var monitor = ActorOfAsTestActorRef<SignalMonitor>(
            Props.Create(() => new SignalMonitor(new NodeId("n1"), TimeSpan.FromSeconds(1), signals, nobody)));

        monitor.Receive(new ProcessSignal(new NodeId("n3"), 1), TestActor);
        monitor.Receive(new ProcessSignal(new NodeId("n2"), 1), TestActor);

        Assert.Null(signals.HeardAt(new NodeId("n3")));
        Assert.NotNull(signals.HeardAt(new NodeId("n2")));
    }

    [Fact]
    public void The_same_holds_for_the_messages_that_bootstrap_a_cluster()
    {
        Node();
        foreach (var peer in new[] { N3, N2 })
        {
            var self = new Incarnation(peer.Id, 7);
            var plan = new BootstrapPlan(new ClusterId("other"), [self]);
            peer.Sends(new BootstrapPresence(self, Expect: 3));
            peer.Sends(new ProposeBootstrap(plan));
            peer.Sends(new BootstrapPromise(plan, self));
        }

        for (var i = 0; i < 3; i++) N2.Expects<ClusterExists>();
        N3.ExpectsNothing();
    }
}
