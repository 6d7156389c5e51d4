using Raft.Actors.Integrity;
using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A group in which no replica can be trusted refuses to serve, and no other does (docs/design/node.md).</summary>
public sealed class DisputeTests : IDisposable
{
    private const string All = "n1 n2 n3";

    private static readonly TimeSpan AFewRounds = TimeSpan.FromSeconds(4);

    private SimulatedCluster _cluster = null!;
    private FaultyStateMachines _machines = null!;
    private string _format = "";

    private string Leader => _cluster.AwaitLeader(AFewRounds);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_group_whose_replicas_give_three_results_refuses_commands_and_all_reads_and_says_the_way_out()
    {
        Start();

        Diverge(All);

        ExpectRefusal(All);
        Assert.Equal(Dispute.Reason, _cluster.Read("n1").ExpectReply<ReadOnly>().Reason);
        _cluster.ReadByFollower("n2").ExpectReply<ReadOnly>();
        _cluster.Propose("c1", "c").ExpectUnavailable();
        _cluster.Read("c1").ExpectUnavailable();
        Assert.EndsWith($"no majority shows which are right. {Dispute.Reason}", _machines.StatusOf("n3").DivergenceAlarm);
    }

    [Fact]
    public void The_refusal_outlasts_a_restart_of_all_nodes_also_while_one_stays_down()
    {
        Start();
        Diverge(All);

        _cluster.Crash(All);
        _cluster.Start("n2 n3").Run(AFewRounds);

        ExpectRefusal("n2 n3");
    }

    [Fact]
    public void A_member_that_has_missed_the_verdict_learns_it_from_the_others()
    {
        Start(nodes: 5);
        _cluster.Crash("n4 n5");
        Diverge(All);
        _cluster.Restart(All);
        _cluster.Run(AFewRounds);

        _cluster.Start("n4").Run(AFewRounds);

        ExpectRefusal("n1 n4");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Another_comparison_version_ends_the_refusal(int version)
    {
        Start();
        foreach (var node in All.Split(' ')) TallyOf(node).Format = node;
        Write();
        ExpectRefusal(All);

        foreach (var node in All.Split(' '))
        {
            _machines.RestartWith(node, $"raft.comparison-version = {version}");
            _cluster.Run(AFewRounds);
        }

        Write();
        _cluster.Read("c1").ExpectDone("3");
    }

    [Fact]
    public void The_refusal_ends_when_returning_members_complete_a_majority()
    {
        Start(nodes: 5);
        _cluster.Crash("n4 n5");
        Diverge("n2 n3");
        ExpectRefusal(All);

        _cluster.Start("n4 n5").Run(AFewRounds);

        Write();
        _cluster.Read("c1").ExpectDone("3");
    }

    [Fact]
    public void One_damaged_replica_stops_nothing_while_the_third_is_down_and_is_outvoted_when_that_returns()
    {
        Start();
        _cluster.Crash("n3");
        Diverge("n2");
        Write();

        _cluster.Start("n3").Run(AFewRounds);

        Write();
        _cluster.Read("c1").ExpectDone("4");
        Assert.True(_machines.StatusOf("n2").HasDiverged);
    }

    /// <summary>Each node replays from its own snapshot, so the three sums of all results differ for good.</summary>
    [Theory]
    [InlineData("n3, n2, n1")]
    [InlineData("n1 n2 n3")]
    public void A_deploy_that_encodes_results_differently_stops_nothing(string steps)
    {
        Start();
        foreach (var node in All.Split(' '))
        {
            _cluster.TakeSnapshot(node);
            Write();
        }

        _format = "new";
        foreach (var nodes in steps.Split(", "))
        {
            _cluster.Restart(nodes);
            _cluster.Run(AFewRounds);
            Write();
        }

        Write();
        Assert.Contains("no majority shows", _machines.StatusOf("n1").DivergenceAlarm);
    }

    [Fact]
    public void Two_builds_stop_nothing_while_the_third_node_is_down()
    {
        Start();
        _format = "new";
        _cluster.Restart("n2");
        _cluster.Crash("n3");
        _cluster.Run(AFewRounds);

        Write();
        Write();

        Assert.Contains("no majority shows", _machines.StatusOf("n1").DivergenceAlarm);
    }

    private void Start(int nodes = 3)
    {
        var options = new ScenarioOptions { HasElectionTimers = true, StateMachine = () => new Tally { Format = _format } };
        _cluster = new SimulatedCluster(nodes, seed: 1, options).Start();
        _machines = _cluster.AllowFaultyStateMachines();
        _cluster.Run(TimeSpan.FromMilliseconds(500));
        _cluster.Elect("n1");
        Write();
    }

    private Tally TallyOf(string node) => (Tally)_machines.Of(node);

    private void Diverge(string nodes)
    {
        foreach (var node in nodes.Split(' ')) TallyOf(node).Count += 100 * (node[1] - '0');
        Write();
    }

    private void Write()
    {
        _cluster.Propose(Leader, "a").ExpectDone();
        _cluster.Run(AFewRounds);
    }

    private void ExpectRefusal(string nodes)
    {
        Assert.Equal(RefusalCodes.ReplicasDiffer, _cluster.Propose(Leader, "b").ExpectReply<ReadOnly>().Code);
        foreach (var node in nodes.Split(' ')) _cluster.ReadStale(node).ExpectReply<ReadOnly>();
    }
}
