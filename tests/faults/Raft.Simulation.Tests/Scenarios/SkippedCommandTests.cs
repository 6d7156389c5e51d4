using System.Text.RegularExpressions;
using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A command that halts every node is named, and an operator has all skip it (docs/operate/state-machine.md).</summary>
public sealed partial class SkippedCommandTests : IDisposable
{
    private const string All = "n1 n2 n3";

    private static readonly TimeSpan AFewRounds = TimeSpan.FromSeconds(4);

    private readonly SimulatedCluster _cluster;
    private readonly FaultyStateMachines _machines;
    private bool _isFixed;

    public SkippedCommandTests()
    {
        var options = new ScenarioOptions
        {
            HasElectionTimers = true,
            Settings = "raft.client.request-timeout = 60s",
            StateMachine = () => new Tally { IsFixed = _isFixed },
        };
        _cluster = new SimulatedCluster(nodes: 3, seed: 1, options).Start();
        _machines = _cluster.AllowFaultyStateMachines();
        _cluster.AwaitLeader(AFewRounds);
        _cluster.Propose("c1", "a");
        _cluster.Run(AFewRounds);
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>The client repeats the command meanwhile, so the log contains it more than once.</summary>
    [Fact]
    public void All_replicas_skip_the_named_command_and_stay_equal_and_its_client_is_refused()
    {
        var boom = HaltAll(out var skip);

        Restart(All, skip);

        boom.ExpectUnavailable();
        _cluster.Propose("c2", "b");
        _cluster.Run(AFewRounds);
        _cluster.ExpectApplied(All, "a b");
        foreach (var node in All.Split(' ')) _cluster.ReadStale(node).ExpectDone("2");
        Assert.All(All.Split(' ').Select(_machines.StatusOf), status =>
        {
            Assert.Equal([new LogIndex(4)], status.SkippedCommands);
            Assert.Null(status.DivergenceAlarm);
        });
    }

    [Fact]
    public void The_skip_is_on_record_after_a_start_without_the_setting()
    {
        HaltAll(out var skip);
        Restart(All, skip);

        _isFixed = true;
        Restart(All, "");

        _cluster.ExpectApplied(All, "a");
        foreach (var node in All.Split(' ')) _cluster.ReadStale(node).ExpectDone("1");
        Assert.Equal([new LogIndex(4)], _machines.StatusOf("n2").SkippedCommands);
    }

    [Fact]
    public void A_replica_that_applies_what_the_others_skip_is_named_even_if_results_are_not_compared()
    {
        const string Off = "raft.comparison-version = 0";
        HaltAll(out var skip);

        _isFixed = true;
        Restart("n1 n2", $"{skip}\n{Off}");
        Restart("n3", Off);

        Assert.Contains("The skipped commands of n3 and of the majority differ", _machines.StatusOf("n1").DivergenceAlarm);
        _cluster.ReadStale("n3").ExpectUnavailable();
    }

    [Fact]
    public void An_id_with_the_right_index_and_another_checksum_skips_nothing()
    {
        HaltAll(out _);

        Restart(All, "raft.skip-commands = 4-00000000");

        _cluster.ExpectHalted("n1", "It failed at command 4-");
    }

    [GeneratedRegex(@"set raft\.skip-commands to (\S+) on each")]
    private static partial Regex Advice();

    /// <summary>Each leader halts at the command, and names it alike. A second start does not help.</summary>
    private ScenarioRequest HaltAll(out string skip)
    {
        var boom = _cluster.Propose("c1", "boom");
        _cluster.Run(AFewRounds);
        Restart(string.Join(' ', All.Split(' ').Where(node => _cluster.HaltReason(node) is not null)), "");
        var reasons = All.Split(' ').Select(_cluster.HaltReason).OfType<string>();
        var named = reasons.Select(reason => Advice().Match(reason).Groups[1].Value);
        skip = $"raft.skip-commands = {Assert.Single(named.Distinct())}";
        return boom;
    }

    private void Restart(string nodes, string settings)
    {
        _machines.RestartWith(nodes, settings);
        _cluster.Run(AFewRounds);
    }
}
