using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Time;

public sealed class TimerTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Bank _bank = Alarms.NewBank(maxActive: 1);

    public void Dispose() => _bank.Dispose();

    [Fact]
    public async Task A_timer_ticks_until_it_is_stopped_and_missed_ticks_do_not_pile_up()
    {
        await _bank.TellAsync(new TickEvery("tick", Second));
        _bank.At(1, 10, 11);

        await _bank.TellAsync(new Silence("tick"));
        _bank.At(12, 13);

        Assert.Equal(["ring 1", "ring 10", "ring 11"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_tick_that_changes_nothing_writes_nothing()
    {
        await _bank.TellAsync(new TickEvery("tick", Second, "count"));
        var entries = _bank.Node.Log.Count;

        _bank.At(1, 2, 3);

        Assert.Equal(entries, _bank.Node.Log.Count);
        Assert.Equal(3, await _bank.Actors.Get<Alarm>("a").AskAsync(new GetCounted()));
    }

    [Theory]
    [InlineData("failover")]
    [InlineData("eviction")]
    [InlineData("deletion")]
    public async Task A_timer_ends_with_the_activation_of_its_actor(string end)
    {
        await _bank.TellAsync(new TickEvery("tick", Second));

        if (end == "failover") _bank.Node.FailOver();
        if (end == "eviction") await _bank.TellAsync(new Ring("ring"), "another");
        if (end == "deletion") await _bank.TellAsync(new Ring("delete"));
        _bank.At(1, 2);

        Assert.Empty(await _bank.RungAsync());
    }

    [Fact]
    public async Task A_timer_goes_on_after_a_command_has_failed()
    {
        await _bank.TellAsync(new TickEvery("tick", Second));

        await Assert.ThrowsAsync<ActorFailedException>(() => _bank.TellAsync(new Ring("fail")));
        _bank.At(1, 2);

        Assert.Equal(["ring 1", "ring 2"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_timer_goes_on_after_a_tick_has_failed()
    {
        await _bank.TellAsync(new TickEvery("tick", Second, "fail"));

        _bank.At(1, 2, 3);

        Assert.Equal(3, _bank.Failures.Count);
    }

    [Fact]
    public async Task A_waiting_tick_is_dropped_if_the_command_that_started_its_timer_takes_no_effect()
    {
        await _bank.TellAsync(new Ring("first"));
        _bank.Node.HoldsCommits = true;
        _ = _bank.TellAsync(new TickEvery("tick", Second, "tick"));
        _ = _bank.TellAsync(new Ring("ring"));
        _bank.Node.ExpireNext();
        _bank.At(1);

        _bank.Node.HoldsCommits = false;
        _bank.Node.Run();

        Assert.Equal(["first 0", "ring 0"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_timer_beyond_the_limit_is_logged_and_does_not_start()
    {
        for (var i = 0; i <= ActivationTimer.MaxPerActor; i++) await _bank.TellAsync(new TickEvery($"{i}", Second, "count"));

        _bank.At(1);

        Assert.Equal(["Ring: An actor can have 100 timers, so 100 does not start."], _bank.Lost);
        Assert.Equal(100, await _bank.Actors.Get<Alarm>("a").AskAsync(new GetCounted()));
    }
}
