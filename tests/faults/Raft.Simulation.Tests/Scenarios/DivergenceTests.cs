using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Replicas that differ are found and named (docs/design/node.md).</summary>
public sealed class DivergenceTests : IDisposable
{
    private const string OddN3 = "Replicas have diverged. The results of n3 and of the majority differ at index 3 (all agreed at "
        + "2); reads from n3 are refused.";

    private static readonly TimeSpan AFewRounds = TimeSpan.FromSeconds(4);

    private SimulatedCluster _cluster = null!;
    private FaultyStateMachines _machines = null!;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_follower_with_other_results_is_named_by_all_nodes_and_serves_no_reads()
    {
        Start();

        Corrupt("n3");

        Assert.Equal([OddN3, OddN3, OddN3], Alarms("n1 n2 n3"));
        _cluster.ReadStale("n3").ExpectUnavailable();
        _cluster.ReadByFollower("n3").ExpectUnavailable();
        _cluster.ReadStale("n2").ExpectDone("2");
        _cluster.Read("c1").ExpectDone("2");
    }

    [Fact]
    public void A_leader_with_other_results_is_outvoted_and_hands_over()
    {
        Start();

        Corrupt("n1");

        Assert.Equal([true, false, false], Diverged("n1 n2 n3"));
        _cluster.ExpectRole("n1", RaftRole.Follower);
        _cluster.Read("c1").ExpectDone("2");
    }

    [Fact]
    public void Two_replicas_that_differ_raise_the_alarm_and_go_on_serving()
    {
        Start(nodes: 2);

        Corrupt("n1");

        Assert.All(Alarms("n1 n2"), alarm => Assert.Equal(
            "Replicas have diverged. The results of n1, n2 differ at index 3 (all agreed at 2), and no majority shows which "
            + "are right.",
            alarm));
        _cluster.ReadStale("n1").ExpectDone();
        _cluster.ReadStale("n2").ExpectDone();
    }

    [Fact]
    public void The_verdict_stands_while_a_member_of_the_majority_is_down()
    {
        Start();
        Corrupt("n3");

        _cluster.Crash("n2");
        Write("c");

        Assert.Equal([OddN3, OddN3], Alarms("n1 n3"));
    }

    [Fact]
    public void The_alarm_outlasts_a_restart_from_a_wrong_snapshot_and_ends_with_an_empty_disk()
    {
        Start();
        Corrupt("n3");
        _cluster.TakeSnapshot("n3");

        _cluster.Restart("n3");
        _cluster.Run(AFewRounds);
        Assert.Equal([false, false, true], Diverged("n1 n2 n3"));

        _cluster.Crash("n3");
        _cluster.LoseDisk("n3");
        _cluster.Start("n3").Run(AFewRounds);
        Assert.Equal([null, null, null], Alarms("n1 n2 n3"));
        _cluster.ReadStale("n3").ExpectDone("2");
    }

    [Fact]
    public void A_state_that_differs_without_showing_in_any_result_is_found_by_the_next_state_check()
    {
        Start(settings: "raft.state-check-interval = 10s");
        Corrupt("n3", command: "quiet");
        Assert.Equal([null], Alarms("n1"));

        _cluster.Run(TimeSpan.FromSeconds(10));
        Write("quiet");

        Assert.Equal(
            ["Replicas have diverged. The states of n3 and of the majority differ at index 3; reads from n3 are refused."],
            Alarms("n1"));
        _cluster.ReadStale("n3").ExpectUnavailable();
    }

    /// <summary>The same happens after an upgrade from a release whose snapshots have no hashes.</summary>
    [Fact]
    public void Hashes_that_begin_at_different_snapshots_raise_no_alarm_and_still_find_a_later_difference()
    {
        Start();
        foreach (var node in new[] { "n1", "n2", "n3" })
        {
            Write("b");
            _cluster.TakeSnapshot(node);
        }

        foreach (var node in new[] { "n3", "n2", "n1" })
        {
            _machines.RestartWith(node, "raft.comparison-version = 2");
            _cluster.Run(AFewRounds);
            Write("c");
            Assert.Equal([null, null, null], Alarms("n1 n2 n3"));
        }

        Corrupt("n2");

        Assert.Equal([false, true, false], Diverged("n1 n2 n3"));
    }

    [Fact]
    public void Results_that_are_not_canonical_raise_no_alarm_with_the_comparison_off()
    {
        Start(settings: "raft.comparison-version = 0");

        Corrupt("n3");

        Assert.Equal([null, null, null], Alarms("n1 n2 n3"));
    }

    [Fact]
    public void A_group_compares_its_last_command_before_it_hibernates()
    {
        Start(settings: "raft.hibernate-after = 1s");
        Corrupt("n3");
        _cluster.ForgetSent();

        _cluster.Run(AFewRounds);

        Assert.Empty(_cluster.Sent<RaftRpc>());
        Assert.Equal([false, false, true], Diverged("n1 n2 n3"));
    }

    [Fact]
    public void A_difference_is_found_while_commands_never_pause()
    {
        Start();
        ((Tally)_machines.Of("n3")).Count++;

        for (var i = 0; i < 50; i++)
        {
            _cluster.Propose("n1", "b").ExpectDone();
            _cluster.Run(TimeSpan.FromMilliseconds(20));
        }

        Assert.Equal([false, false, true], Diverged("n1 n2 n3"));
    }

    /// <summary>n1 leads, and all have applied one command, at index 2.</summary>
    private void Start(int nodes = 3, string settings = "")
    {
        var options = new ScenarioOptions { HasElectionTimers = true, Settings = settings, StateMachine = () => new Tally() };
        _cluster = new SimulatedCluster(nodes, seed: 1, options).Start();
        _machines = _cluster.AllowFaultyStateMachines();
        _cluster.Run(TimeSpan.FromMilliseconds(500));
        _cluster.Elect("n1");
        Write("a");
    }

    private void Corrupt(string node, string command = "b")
    {
        ((Tally)_machines.Of(node)).Count += 100;
        Write(command);
    }

    private void Write(string command)
    {
        _cluster.Propose(_cluster.AwaitLeader(AFewRounds), command).ExpectDone();
        _cluster.Run(AFewRounds);
    }

    private IEnumerable<string?> Alarms(string nodes) => [.. nodes.Split(' ').Select(n => _machines.StatusOf(n).DivergenceAlarm)];

    private IEnumerable<bool> Diverged(string nodes) => [.. nodes.Split(' ').Select(n => _machines.StatusOf(n).HasDiverged)];
}
