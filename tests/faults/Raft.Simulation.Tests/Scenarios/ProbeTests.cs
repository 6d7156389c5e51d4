using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Raft.Actors.Protocol;
using Raft.Simulation.Checks.Commitment;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Probes of Akka.TestKit play nodes and clients. Their messages are there when a verb returns.</summary>
public sealed class ProbeTests : TestKit
{
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_probe_elects_a_real_node_and_lets_it_commit(long seed)
    {
        using var cluster = new SimulatedCluster(3, seed).Start("n1");
        var n2 = Play(cluster, "n2");
        Elect(cluster, "n1", n2);
        Assert.Equal(cluster.RefOf("n1"), n2.LastSender);
        var proposal = cluster.Propose("n1", "a");
        var append = n2.ExpectMsg<AppendEntries>();
        proposal.ExpectUnderWay();
        n2.Reply(append.Accept());
        proposal.ExpectDone("2:a");
        var read = cluster.Read("n1");
        while (n2.HasMessages) n2.Reply(n2.ExpectMsg<AppendEntries>().Accept());
        read.ExpectDone("a");
        Assert.True(cluster.Group.Observer.Checks.OfType<CommittedIsDurable>().Single().Examined >= 2);
    }

    [Fact]
    public void A_probe_leads_a_real_node_and_may_say_what_is_committed()
    {
        using var cluster = new SimulatedCluster().Start();
        var n2 = Play(cluster, "n2");
        n2.Send(cluster.RefOf("n1"), Rpc.AppendEntries(term: 2, previousIndex: 1, previousTerm: 1));
        n2.ExpectMsg<AppendRejected>();
        n2.Reply(Rpc.AppendEntries(term: 2, entries: "1 2:a", leaderCommit: 2));
        Assert.Equal(new LogIndex(2), n2.ExpectMsg<AppendAccepted>().MatchIndex);
        cluster.ExpectFollowers("n1", "n2");
        cluster.ExpectApplied("n1", "a");
        n2.Reply(Rpc.TimeoutNow(term: 2));
        Assert.Equal(new Term(3), n2.ExpectMsg<RequestVote>().Term);
    }

    [Fact]
    public void A_node_is_right_to_halt_if_a_probe_contradicts_what_is_committed()
    {
        using var cluster = new SimulatedCluster().Start();
        var n2 = Play(cluster, "n2");
        n2.Send(cluster.RefOf("n1"), Rpc.AppendEntries(term: 1, entries: "1:a", leaderCommit: 1));
        n2.Send(cluster.RefOf("n1"), Rpc.AppendEntries(term: 2, entries: "2:b"));
        cluster.ExpectHalted("n1", "contradicts entry 1");
    }

    [Fact]
    public void Two_leaders_of_a_term_are_not_blamed_if_a_probe_has_voted_for_both()
    {
        using var cluster = new SimulatedCluster().Start();
        var n2 = Play(cluster, "n2");
        cluster.Partition("n1 | n3");
        cluster.Drop<AppendEntries>();
        foreach (var node in new[] { "n1", "n3" })
        {
            cluster.Campaign(node);
            n2.Reply(n2.ExpectMsg<RequestPreVote>().Grant());
            n2.Reply(n2.ExpectMsg<RequestVote>().Grant());
        }

        cluster.ExpectRole("n1 n3", RaftRole.Leader);
    }

    /// <summary>The disks contradict each other, which correct nodes never cause.</summary>
    [Fact]
    public void The_checks_of_the_whole_cluster_stay_on_while_a_probe_keeps_its_promises()
    {
        using var cluster = new SimulatedCluster().Start("n1");
        Elect(cluster, "n1", Play(cluster, "n2"));
        Assert.Equal("log matching", Assert.Throws<ViolationException>(() => cluster.Given("n3", "1:b")).Violation.Check);
    }

    [Fact]
    public void The_messages_of_a_probe_go_through_the_network()
    {
        using var cluster = new SimulatedCluster().Start();
        var n2 = Play(cluster, "n2");
        cluster.Hold<RequestPreVote>(from: "n2");
        n2.Send(cluster.RefOf("n1"), Rpc.RequestPreVote(term: 0));
        Assert.False(n2.HasMessages);
        cluster.Deliver<RequestPreVote>();
        Assert.Equal(VoteDenial.LeaderIsKnown, n2.ExpectMsg<PreVoteDenied>().Reason);
        cluster.Isolate("n2");
        cluster.Elect("n1");
        Assert.False(n2.HasMessages);
    }

    [Fact]
    public void A_probe_with_an_auto_pilot_answers_within_the_verb()
    {
        using var cluster = new SimulatedCluster().Start("n1");
        var n2 = Play(cluster, "n2");
        n2.SetAutoPilot(new DelegateAutoPilot((sender, message) =>
        {
            RaftRpc answer = message switch
            {
                RequestPreVote request => request.Grant(),
                RequestVote request => request.Grant(),
                _ => ((AppendEntries)message).Accept(),
            };
            sender.Tell(answer, n2);
            return AutoPilot.KeepRunning;
        }));
        cluster.Elect("n1");
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.Propose("n1", "a").ExpectDone();
    }

    [Fact]
    public void The_test_actor_plays_a_client()
    {
        using var cluster = new SimulatedCluster(3, options: new() { StateMachine = () => new Bookings() }).Start();
        cluster.Elect("n1");
        cluster.Play("c1", TestActor);
        cluster.RefOf("n2").Tell(Request.Command(new Book("A1")));
        ExpectMsg<ScenarioRequest>().ExpectUnavailable();
        cluster.RefOf("n1").Tell(Request.Command(new Book("A1")));
        ExpectMsg<ScenarioRequest>().ExpectDone(true);
        cluster.RefOf("n1").Tell(Request.Query("\"A1\""));
        ExpectMsg<ScenarioRequest>().ExpectDone(1);
    }

    [Fact]
    public void An_actor_plays_one_machine_and_sends_only_what_that_can()
    {
        using var cluster = new SimulatedCluster().Start();
        var n2 = Play(cluster, "n2");
        Assert.Throws<ArgumentException>(() => cluster.Play("n3", n2));
        Assert.Throws<ArgumentException>(() => cluster.Play("n2", TestActor));
        Assert.Throws<ArgumentException>(() => n2.Send(cluster.RefOf("n1"), "a"));
        Assert.Throws<InvalidOperationException>(() => cluster.RefOf("n1").Tell(Rpc.RequestVote(term: 1)));
        Assert.Throws<InvalidOperationException>(() => cluster.Restart("n2"));
    }

    private static void Elect(SimulatedCluster cluster, string node, TestProbe voter)
    {
        cluster.Campaign(node);
        voter.Reply(voter.ExpectMsg<RequestPreVote>().Grant());
        voter.Reply(voter.ExpectMsg<RequestVote>().Grant());
        cluster.ExpectLeader(node);
        while (voter.HasMessages) voter.Reply(voter.ExpectMsg<AppendEntries>().Accept());
        cluster.ExpectCommit(node, 1);
    }

    private TestProbe Play(SimulatedCluster cluster, string machine)
    {
        var probe = CreateTestProbe();
        cluster.Play(machine, probe);
        return probe;
    }
}
