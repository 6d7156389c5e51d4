using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Idle groups that hibernate (docs/design/groups.md).</summary>
public sealed class HibernationTests
{
    private static readonly ScenarioOptions Hibernating = new()
    {
        HasElectionTimers = true,
        Settings = "raft.hibernate-after = 2s\nraft.transfer-at-shutdown = off",
    };

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void An_idle_group_exchanges_no_messages_and_keeps_its_leader(long seed)
    {
        using var cluster = Idle(seed, out var leader);

        cluster.Run(TimeSpan.FromMinutes(1));

        Assert.Empty(cluster.Sent<RaftRpc>());
        cluster.ExpectLeader(leader);
        cluster.ExpectTerm("n1 n2 n3", 1);
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_request_to_any_node_wakes_the_group(long seed)
    {
        using var cluster = Idle(seed, out var leader);
        cluster.Propose(leader, "b").ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.ExpectApplied("n1 n2 n3", "a b");
        cluster.ForgetSent();
        var read = cluster.ReadByFollower(cluster.Others(leader).Split(' ')[0]);
        cluster.Run(TimeSpan.FromMilliseconds(50));

        read.ExpectDone("a b");
        cluster.ExpectLeader(leader);
        Assert.NotEmpty(cluster.Sent<AppendEntries>(leader));
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void When_the_process_of_the_leader_ends_the_others_elect_a_new_one_in_time(long seed)
    {
        using var cluster = Idle(seed, out var leader);

        cluster.Crash(leader);

        var next = cluster.AwaitLeader(TimeSpan.FromSeconds(3), among: cluster.Others(leader));
        cluster.Propose(next, "b").ExpectDone();
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_follower_that_restarts_finds_the_leader_that_it_had(long seed)
    {
        using var cluster = Idle(seed, out var leader);
        var follower = cluster.Others(leader).Split(' ')[0];

        cluster.Crash(follower);
        cluster.Restart(follower);
        cluster.Run(TimeSpan.FromSeconds(1));

        cluster.ExpectFollowers(follower, leader);
        cluster.ExpectTerm("n1 n2 n3", 1);
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void An_isolated_leader_wakes_up_and_steps_down(long seed)
    {
        using var cluster = Idle(seed, out var leader);

        cluster.Isolate(leader);
        cluster.Run(TimeSpan.FromSeconds(4));

        cluster.ExpectNoLeader(leader);
        cluster.AwaitLeader(TimeSpan.FromSeconds(1), among: cluster.Others(leader));
    }

    /// <summary>A read by lease after the sleep must not rest on what followers promised before it.</summary>
    [Fact]
    public void A_lease_ends_while_the_group_hibernates()
    {
        using var cluster = Idle(seed: 1, out var leader, "\nraft.lease-reads = on");
        cluster.Isolate(leader);

        var read = cluster.ReadByLease(leader);
        cluster.Run(TimeSpan.FromMilliseconds(200));

        read.ExpectUnderWay();
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void The_next_leader_counts_the_time_for_which_the_group_hibernated(long seed)
    {
        using var cluster = Idle(seed, out var leader);
        cluster.Run(TimeSpan.FromSeconds(20));

        cluster.Crash(leader);
        var next = cluster.AwaitLeader(TimeSpan.FromSeconds(3), among: cluster.Others(leader));

        var first = cluster.Sent<AppendEntries>(next).SelectMany(append => append.Entries).First();
        Assert.InRange(first.Time.TotalSeconds, 24.8, 25.8);
    }

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_group_in_which_a_timer_waits_wakes_up_only_to_record_the_time(long seed)
    {
        var options = Hibernating with
        {
            Settings = $"{Hibernating.Settings}\nraft.timer-checkpoint-interval = 10s",
            StateMachine = () => new Timers(),
        };
        using var cluster = new SimulatedCluster(3, seed, options).Start();
        var leader = cluster.AwaitLeader(TimeSpan.FromSeconds(5));
        cluster.Propose(leader, "a").ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.ForgetSent();

        cluster.Run(TimeSpan.FromSeconds(30));

        var sent = cluster.Sent<AppendEntries>(leader, cluster.Others(leader).Split(' ')[0]);
        Assert.Equal(3, sent.Sum(append => append.Entries.Count));
        Assert.InRange(sent.Count, 3, 3 * 4);
        cluster.ExpectTerm("n1 n2 n3", 1);
    }

    private static SimulatedCluster Idle(long seed, out string leader, string settings = "")
    {
        var cluster = new SimulatedCluster(3, seed, Hibernating with { Settings = Hibernating.Settings + settings }).Start();
        leader = cluster.AwaitLeader(TimeSpan.FromSeconds(5));
        cluster.Propose(leader, "a").ExpectDone();
        cluster.Run(TimeSpan.FromSeconds(5));
        cluster.ForgetSent();
        return cluster;
    }

    /// <summary>Each command sets a timer for the next day.</summary>
    private sealed class Timers : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            context.Emit(command, TimeSpan.FromDays(1));
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }
}
