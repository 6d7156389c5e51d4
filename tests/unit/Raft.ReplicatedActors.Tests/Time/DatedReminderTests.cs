using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;
using static Raft.ReplicatedActors.Tests.Time.Alarms;

namespace Raft.ReplicatedActors.Tests.Time;

public sealed class DatedReminderTests : IDisposable
{
    private static readonly TimeSpan Ten = TimeSpan.FromSeconds(10);

    private readonly Bank _bank = NewBank();

    public void Dispose() => _bank.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_reminder_beyond_the_limit_fails_its_command_also_on_uncommitted_state()
    {
        await _bank.TellAsync(new RingEvery("0", Ten));
        _bank.Node.HoldsCommits = true;
        Task[] calls =
        [
            .. Enumerable.Range(0, DatedReminders.MaxPerActor + 1).Select(i => _bank.TellAsync(new RingEvery($"{i}", Ten))),
            _bank.TellAsync(new Silence("0")),
            _bank.TellAsync(new RingEvery("next", Ten)),
        ];

        _bank.Node.Commit();

        Assert.Equal([DatedReminders.MaxPerActor], calls.Index().Where(call => call.Item.IsFaulted).Select(call => call.Index));
        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => calls[DatedReminders.MaxPerActor]);
        Assert.Contains("more than 1000 reminders", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Above_the_quota_ticks_and_reminders_wait_unless_they_free_space()
    {
        await _bank.TellAsync(new TickEvery("tick", Ten, "tick"));
        await _bank.TellAsync(new RingAt("bell", Start + Ten));
        await _bank.TellAsync(new Ring("old"), "b");
        await _bank.TellAsync(new RingAt("bell", Start + (Ten / 2)), "b");
        await _bank.TellAsync(new HushAt(Start + Ten), "b");
        _bank.Node.MaxStateBytes = 1;

        _bank.At(10);

        Assert.Empty((await _bank.RungAsync()).Concat(await _bank.RungAsync("b")));
        _bank.Node.MaxStateBytes = 0;
        _bank.At(20);
        Assert.Equal(["ring 20", "tick 20"], (await _bank.RungAsync()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_reminder_months_ahead_fires_once_at_its_date_and_writes_nothing_until_then()
    {
        const double Due = 200 * 86_400;
        await _bank.TellAsync(new RingAt("bell", Start.AddSeconds(Due)));
        var entries = _bank.Node.Log.Count;

        _bank.At(1, 86_400, Due - 0.001);
        Assert.Equal(entries, _bank.Node.Log.Count);
        _bank.At(Due, Due + 1, 2 * Due);

        Assert.Equal([$"ring {Due}"], await _bank.RungAsync());
        Assert.Equal(entries + 1, _bank.Node.Log.Count);
    }

    [Fact]
    public async Task Overdue_reminders_fire_after_a_restart_in_order_and_a_periodic_one_once()
    {
        await _bank.TellAsync(new RingAt("late", Start.AddSeconds(30), "late"));
        await _bank.TellAsync(new RingAt("early", Start.AddSeconds(5), "early"));
        await _bank.TellAsync(new RingEvery("bell", Ten));

        _bank.Now = TimeSpan.FromSeconds(1005);
        _bank.Restart(partBytes: 7);
        _bank.At(1009, 1010);

        Assert.Equal(["early 1005", "ring 1005", "late 1005", "ring 1010"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_reminder_whose_decision_is_lost_with_its_leader_takes_effect_once()
    {
        await _bank.TellAsync(new RingAt("bell", Start + Ten));
        _bank.Node.HoldsCommits = true;
        _bank.At(10, 12);
        Assert.Equal(1, _bank.Node.Uncommitted);

        _bank.Node.HoldsCommits = false;
        _bank.Node.FailOver();
        _bank.Node.FailOver();

        Assert.Equal(["ring 12"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_reminder_that_is_replaced_while_it_waits_for_its_actor_does_not_fire()
    {
        await _bank.TellAsync(new RingAt("bell", Start + Ten, "old"));
        _bank.Node.HoldsCommits = true;
        var replaced = _bank.TellAsync(new RingAt("bell", Start.AddSeconds(20), "new"));
        _bank.At(10);

        _bank.Node.HoldsCommits = false;
        _bank.At(11, 20);

        await replaced;
        Assert.Equal(["new 20"], await _bank.RungAsync());
    }

    [Fact]
    public async Task Reminders_of_all_kinds_share_their_names()
    {
        await _bank.TellAsync(new RingAfter("one", Ten, "replaced"));
        await _bank.TellAsync(new RingAt("one", Start + Ten, "dated"));
        await _bank.TellAsync(new RingEvery("two", Ten, "replaced"));
        await _bank.TellAsync(new RingAfter("two", Ten, "delayed"));
        await _bank.TellAsync(new RingEvery("three", Ten, "cancelled"));
        await _bank.TellAsync(new Silence("three"));

        _bank.At(10, 20);
        await _bank.DeliverAsync();

        Assert.Equal(["dated 10", "delayed 20"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_periodic_reminder_goes_on_after_a_refusal_and_another_one_ends()
    {
        await _bank.TellAsync(new RingEvery("bell", Ten, "refuse"));
        await _bank.TellAsync(new RingAt("once", Start + Ten, "refuse"));

        _bank.At(10, 20, 30);

        Assert.Equal(["bell", "once"], (await _bank.Inspector.Messages.ListAsync()).Messages.Select(kept => kept.Reminder));
        Assert.Equal("bell", Assert.Single((await _bank.Inspector.FindAsync(nameof(Alarm), "a")).Reminders).Name);
    }

    [Theory]
    [InlineData("last")]
    [InlineData("delete")]
    public async Task A_periodic_reminder_ends_when_its_handler_cancels_it_or_deletes_the_actor(string sound)
    {
        await _bank.TellAsync(new RingEvery("bell", Ten, sound));
        var entries = _bank.Node.Log.Count;

        _bank.At(10, 20, 30);

        Assert.Equal(entries + 1, _bank.Node.Log.Count);
    }

    [Fact]
    public async Task Many_reminders_that_are_due_together_are_paced_and_all_fire()
    {
        const int Count = 3 * ReminderClock.Window;
        for (var i = 0; i < Count; i++) await _bank.TellAsync(new RingAt("bell", Start + Ten), $"{i}");
        var entries = _bank.Node.Log.Count;

        _bank.Node.HoldsCommits = true;
        _bank.At(10);
        Assert.Equal(ReminderClock.Window, _bank.Node.Uncommitted);
        _bank.Node.HoldsCommits = false;
        _bank.At(10);

        Assert.Equal(entries + Count, _bank.Node.Log.Count);
        Assert.Equal(["ring 10"], await _bank.RungAsync($"{Count - 1}"));
    }

    [Fact]
    public async Task A_reminder_follows_a_clock_that_is_set_forward()
    {
        await _bank.TellAsync(new RingAt("bell", Start.AddDays(1)));

        _bank.Node.ClockError = TimeSpan.FromDays(1);
        _bank.At(60);

        Assert.Equal(["ring 86460"], await _bank.RungAsync());
    }

    [Theory]
    [InlineData(-60, "b 100")]
    [InlineData(-7200, "b -7100")]
    public async Task The_date_does_not_go_back_on_a_new_leader_unless_a_clock_was_hours_wrong(int error, string expected)
    {
        _bank.At(100);
        await _bank.TellAsync(new Ring("a"));

        _bank.Node.ClockError = TimeSpan.FromSeconds(error);
        _bank.Restart();
        await _bank.TellAsync(new Ring("b"));

        Assert.Equal(["a 100", expected], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_reminder_counts_for_the_quota_until_it_ends()
    {
        await _bank.TellAsync(new Hush());
        var before = _bank.Machine.StateBytes;

        await _bank.TellAsync(new RingAt("bell", Start + Ten, new string('x', 1000)));
        _bank.Restart();
        Assert.InRange(_bank.Machine.StateBytes - before, 1000, 1100);
        await _bank.TellAsync(new Silence("bell"));

        Assert.Equal(before, _bank.Machine.StateBytes);
    }

    [Fact]
    public async Task An_operator_sees_the_date_and_the_period()
    {
        await _bank.TellAsync(new RingEvery("bell", Ten));
        await _bank.TellAsync(new RingAt("never", DateTimeOffset.MaxValue));
        _bank.At(4);

        var reminders = (await _bank.Inspector.FindAsync(nameof(Alarm), "a")).Reminders;

        Assert.Equal(new PendingReminder("bell", TimeSpan.FromSeconds(6)) { DueAt = Start + Ten, Period = Ten }, reminders[0]);
        Assert.Equal((9999, null), (reminders[1].DueAt?.Year, reminders[1].Period));
    }

    [Fact]
    public async Task A_period_below_a_second_fails_the_command_with_a_sentence()
    {
        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => _bank.TellAsync(new RingEvery("bell", default)));

        Assert.Equal("The reminder bell needs a period of at least 1 second; or use a timer.", failure.Message);
    }

    [Fact]
    public void A_unit_test_sees_reminders_and_timers_as_actions()
    {
        var context = new ActorContext("a") { UtcNow = Start };

        new Alarm().Handle(new RingAt("bell", Start), context);
        new Alarm().Handle(new TickEvery("tick", Ten), context);

        Assert.Equal(
            [new SetReminderAt("bell", Start, new Ring("ring")), new StartTimer("tick", Ten, new Ring("ring"))], context.Actions);
    }
}
