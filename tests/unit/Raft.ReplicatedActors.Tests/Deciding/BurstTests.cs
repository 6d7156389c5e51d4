using Raft.Actors.Clients;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Reads;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>More messages at once than can wait for an actor that is stuck.</summary>
public sealed class BurstTests : WorkerTests
{
    private const int Size = CommandSequencer.MaxWaiting + 100;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_actor_that_keeps_working_takes_a_burst_as_in_earlier_releases(bool areCommands)
    {
        Node.HoldsHandlers = true;
        var calls = Burst(areCommands);
        for (var second = 0; second < 3; second++)
        {
            Node.RunHandler();
            Pass(TimeSpan.FromSeconds(1));
        }

        RunAll();

        Assert.Equal(Size, calls.Count(call => call.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, Queries.MaxRunning)]
    public void An_actor_that_is_stuck_gives_back_what_exceeds_its_limit(bool areCommands, int running)
    {
        Node.HoldsHandlers = true;
        var calls = Burst(areCommands);

        Pass(TimeSpan.FromSeconds(1));

        Assert.All(
            [.. calls[(running + CommandSequencer.MaxWaiting)..], Send(areCommands)], call => Thrown<OverloadedException>(call));
        RunAll();
        Assert.Equal(running + CommandSequencer.MaxWaiting, calls.Count(call => call.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, Queries.MaxRunning)]
    public void The_limits_show_the_longest_queue_and_the_busy_actors_until_the_work_is_done(bool areCommands, int running)
    {
        Node.HoldsHandlers = true;
        _ = Burst(areCommands);
        var scheduler = Node.FirstHeld.Scheduler;
        long Used(string name) => Bank.Machine.ReadLimits().Single(limit => limit.Name == name).Used;
        Assert.Equal([Size - running, areCommands ? 1 : 0], [Used("actor-queue"), Used("busy-actors")]);

        RunAll();

        Assert.Equal([0, 0, areCommands ? 1 : 0], [Used("actor-queue"), Used("busy-actors"), Used("shapes")]);
        Bank.Machine.EndTerm();
        Assert.Empty(scheduler.LongQueues);
    }

    [Fact]
    public void Busy_actors_leave_room_for_those_that_they_await()
    {
        var table = new ActivationTable(scheduler: null!, maxIdle: 0);
        int Woken(string prefix, bool isAwaited) =>
            Enumerable.Range(0, ActivationTable.MaxBusy + 1).Count(i => table.Wake($"{prefix}{i}", isAwaited) is not null);

        Assert.Equal(ActivationTable.MaxBusy, Woken("caller", isAwaited: false));
        Assert.Equal(ActivationTable.MaxBusy, Woken("callee", isAwaited: true));
    }

    private Task<int> Send(bool isCommand) => isCommand ? Get("ann").AskAsync(new Add(1)) : Get("ann").AskAsync(new GetCount());

    private Task<int>[] Burst(bool areCommands) => [.. Enumerable.Range(0, Size).Select(_ => Send(areCommands))];

    private void RunAll()
    {
        var hasRun = true;
        while (hasRun) hasRun = Node.RunHandler();
    }
}
