using Akka.TestKit.Xunit2;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Hosting;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Docs.Tests.Samples;

/// <summary>The scenarios of docs/scenarios.md. This project sees only the public API.</summary>
public sealed class ScenarioGuideTests : TestKit
{
    [Fact]
    public void A_split_vote_elects_nobody()
    {
        using var cluster = new SimulatedCluster(nodes: 4).Start();
        cluster.Hold<RequestVote>();
        cluster.Campaign("n1 n3");
        cluster.Deliver<RequestVote>(from: "n1", to: "n2");
        cluster.Deliver<RequestVote>(from: "n3", to: "n4");
        cluster.Deliver<RequestVote>();
        cluster.ExpectVote("n1 n2", "n1");
        cluster.ExpectVote("n3 n4", "n3");
        cluster.ExpectNoLeader();

        cluster.Heal();
        cluster.Elect("n3");
        cluster.ExpectTerm("n1 n2 n3 n4", 2);
    }

    [Fact]
    public void A_partitioned_leader_sells_nothing()
    {
        using var cluster = new SimulatedCluster(options: new() { StateMachine = () => new Tickets() }).Start();
        cluster.Elect("n1");
        cluster.Isolate("n1");
        var lost = cluster.Propose("n1", new Book("A1", "Ann"));
        cluster.Elect("n2");
        cluster.Propose("n2", new Book("A1", "Bob")).ExpectDone(true);

        cluster.Heal();
        cluster.Heartbeat("n2");
        lost.ExpectUnknown();
        cluster.ExpectApplied("n1 n2 n3", new Book("A1", "Bob"));
        cluster.ReadStale("n1", new IsSold("A1")).ExpectDone(true);
    }

    [Fact]
    public void A_vote_survives_a_crash_before_its_reply()
    {
        using var cluster = new SimulatedCluster().Start();
        var (candidate, rival) = (CreateTestProbe(), CreateTestProbe());
        cluster.Play("n2", candidate);
        cluster.Play("n3", rival);
        cluster.Run(TimeSpan.FromSeconds(1)); // after its start, a node waits for a leader before it votes
        cluster.HoldDisk("n1");
        candidate.Send(cluster.RefOf("n1"), Rpc.RequestVote(term: 1));
        cluster.Crash("n1", UnfinishedWrite.Done);
        Assert.False(candidate.HasMessages);

        cluster.Restart("n1");
        cluster.Run(TimeSpan.FromSeconds(1));
        rival.Send(cluster.RefOf("n1"), Rpc.RequestVote(term: 1));
        rival.ExpectMsg<VoteDenied>(denied => denied.Reason == VoteDenial.AlreadyVoted);
        candidate.Send(cluster.RefOf("n1"), Rpc.RequestVote(term: 1));
        candidate.ExpectMsg<VoteGranted>();
    }

    [Fact]
    public void Figure_8_an_entry_on_a_majority_is_overwritten()
    {
        using var cluster = new SimulatedCluster(5, options: new() { Settings = "raft.max-append-entries = 1" }).Start();
        cluster.Elect("n3");
        cluster.Restart("n3");
        cluster.Drop<AppendEntries>(from: "n1", to: "n3 n4 n5");
        cluster.Elect("n1"); // (a) the entry of term 2 reaches only n2
        cluster.Crash("n1");
        cluster.Drop<AppendEntries>(from: "n5");
        cluster.Elect("n5"); // (b) the entry of term 3 reaches nobody
        cluster.Crash("n5");
        cluster.Heal();
        cluster.Drop<AppendEntries>(where: append => append.Entries.Any(entry => entry.Term.Value == 4));
        cluster.Restart("n1");
        cluster.Elect("n1"); // (c) the entry of term 2 reaches a majority, but is not committed
        cluster.Heartbeat("n1");
        cluster.ExpectLog("n2 n3 n4", "1 2");
        cluster.Crash("n1");
        cluster.Restart("n5");
        cluster.Elect("n5"); // (d) so n5 may overwrite it
        cluster.ExpectLog("n2 n3 n4 n5", "1 3 5");
    }

    public sealed record Book(string Seat, string Customer);

    public sealed record IsSold(string Seat);

    public sealed class Tickets : RaftStateMachine<Dictionary<string, string>, Book, bool, IsSold, bool>
    {
        protected override bool Apply(CommandContext context, Book command) => State.TryAdd(command.Seat, command.Customer);

        protected override bool Query(IsSold query) => State.ContainsKey(query.Seat);
    }
}
