using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>What an actor can rely on, and its callers, before the version upgrade.</summary>
public class ActorTests : IDisposable
{
    private readonly bool _decides;
    private readonly Bank _bank;

    public ActorTests()
        : this(decides: false)
    {
    }

    protected ActorTests(bool decides) => (_decides, _bank) = (decides, new Bank(decides: decides));

    public void Dispose()
    {
        _bank.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task An_actor_exists_as_soon_as_it_gets_a_command()
    {
        Assert.Equal(0, await _bank.BalanceOfAsync("ann"));
        Assert.Empty(_bank.Machine.Actors);
        Assert.Equal(5, await _bank["ann"].AskAsync(new Deposit(5)));
        Assert.Equal(8, await _bank["ann"].AskAsync(new Deposit(3)));
        Assert.Equal("Account/ann", Assert.Single(_bank.Machine.Actors).Key);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_command_that_fails_leaves_no_trace(bool throws)
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        await _bank["ann"].AskAsync(new Deposit(5));
        var before = _bank.Snapshot();
        var call = () => _bank["ann"].AskAsync(new Misbehave(throws));
        if (throws)
        {
            var failed = await Assert.ThrowsAsync<ActorFailedException>(call);
            Assert.Contains("InvalidOperationException", failed.Message, StringComparison.Ordinal);
            Assert.Equal(["Account/ann: Oh no."], _bank.Failures);
        }
        else
        {
            Assert.Equal("No.", (await Assert.ThrowsAsync<ActorRefusedException>(call)).Message);
        }

        Assert.Equal(before, _bank.Snapshot());
        Assert.Equal(11, await _bank["ann"].AskAsync(new Deposit(1)));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(long.MaxValue)]
    public async Task A_command_that_fails_at_its_last_action_sends_nothing_and_keeps_its_reminders(long ticks)
    {
        _bank.Now = TimeSpan.FromHours(1);
        await _bank["ann"].AskAsync(new Deposit(100));
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3));

        await Assert.ThrowsAsync<ActorFailedException>(
            () => _bank["ann"].TellAsync(new TransferUntil("bob", 30, TimeSpan.FromTicks(ticks))));

        _bank.Now = TimeSpan.FromDays(2);
        await _bank.DeliverAsync();
        Assert.Equal((103, 0), (await _bank.BalanceOfAsync("ann"), await _bank.BalanceOfAsync("bob")));
    }

    [Fact]
    public async Task A_message_that_is_too_large_for_the_log_comes_back_once()
    {
        _bank.MaxCommandBytes = 1000;
        await _bank["ann"].AskAsync(new Deposit(100));
        await _bank["ann"].TellAsync(new TransferWithNote("bob", 30, NoteLength: 1000));

        await _bank.DeliverAsync();

        Assert.Equal((100, 0), (await _bank.BalanceOfAsync("ann"), await _bank.BalanceOfAsync("bob")));
    }

    [Fact]
    public async Task The_caller_learns_that_an_actor_sends_what_its_receiver_does_not_handle()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => _bank["ann"].TellAsync(new RemindWrongly()));
        Assert.Equal("Account does not handle Unheard: add a method Handle(Unheard).", failed.Message);
        Assert.Equal(5, await _bank.BalanceOfAsync("ann"));
    }

    [Fact]
    public async Task A_query_that_changes_the_state_by_mistake_changes_nothing_in_the_log()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        var failure = await Record.ExceptionAsync(() => _bank["ann"].AskAsync(new GetBalanceAndBreakIt()));
        Assert.Equal(_decides, failure is ActorFailedException);
        Assert.Equal(7, await _bank["ann"].AskAsync(new Deposit(2)));
    }

    [Fact]
    public async Task A_transfer_arrives_once_although_its_message_is_delivered_twice()
    {
        await _bank["ann"].AskAsync(new Deposit(10));
        Assert.Equal(4, await _bank["ann"].AskAsync(new Transfer("bob", 6)));
        Assert.Equal(0, await _bank.BalanceOfAsync("bob"));
        await _bank.DeliverAsync();
        Assert.Equal(6, await _bank.BalanceOfAsync("bob"));
    }

    [Fact]
    public async Task An_actor_can_not_send_to_a_name_that_nobody_could_call()
    {
        await _bank["ann"].AskAsync(new Deposit(10));
        var refused = await Assert.ThrowsAsync<ActorRefusedException>(() => _bank["ann"].AskAsync(new Transfer("", 6)));
        Assert.Equal("An actor's name has 1 to 255 characters, but this one has 0.", refused.Message);
        Assert.Equal(10, await _bank.BalanceOfAsync("ann"));
    }

    [Fact]
    public void A_unit_test_needs_no_group_and_sees_what_a_handler_wants_to_happen()
    {
        var context = new ActorContext("ann");
        new Account().Handle(new Deposit(1000), context);
        new Account().Handle(new Transfer("bob", 0), context);
        new Account().Handle(new Forget("gift"), context);
        Assert.Equal(
            [
                new EmitEffect<Receipt>(new Receipt("ann", 1000)),
                new TellActor(typeof(Account), "bob", new Deposit(0), IfRefused: new Deposit(0)),
                new CancelReminder("gift"),
            ],
            context.Actions);
    }

    [Fact]
    public async Task What_the_receiver_refuses_comes_back()
    {
        await _bank["ann"].AskAsync(new Deposit(10));
        await _bank["ann"].AskAsync(new Transfer("bob", -3));
        await _bank.DeliverAsync();
        Assert.Equal((16, 0), (await _bank.BalanceOfAsync("ann"), await _bank.BalanceOfAsync("bob")));
    }

    [Fact]
    public async Task A_reminder_comes_at_its_time_also_after_a_restart()
    {
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3));
        _bank.Restart();
        await _bank.DeliverAsync();
        Assert.Equal(0, await _bank.BalanceOfAsync("ann"));
        _bank.Now = TimeSpan.FromDays(1);
        await _bank.DeliverAsync();
        Assert.Equal(3, await _bank.BalanceOfAsync("ann"));
    }

    [Fact]
    public async Task A_reminder_that_is_replaced_or_cancelled_does_not_come()
    {
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3));
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromDays(2), 5));
        await _bank["ann"].TellAsync(new Remember("gift", TimeSpan.FromDays(2), 100));
        await _bank["ann"].TellAsync(new Forget("gift"));
        _bank.Now = TimeSpan.FromDays(3);
        await _bank.DeliverAsync();
        Assert.Equal(5, await _bank.BalanceOfAsync("ann"));
    }

    [Fact]
    public async Task A_deleted_actor_is_gone_with_its_reminders()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3));
        await _bank["ann"].TellAsync(new Close());
        Assert.Empty(_bank.Machine.Actors);
        _bank.Now = TimeSpan.FromDays(1);
        await _bank.DeliverAsync();
        Assert.Equal(0, await _bank.BalanceOfAsync("ann"));
    }

    [Fact]
    public async Task An_emitted_effect_reaches_its_receiver()
    {
        await _bank["ann"].AskAsync(new Deposit(1000));
        Assert.Empty(_bank.Receipts);
        await _bank.DeliverAsync();
        Assert.Equal(new Receipt("ann", 1000), _bank.Receipts[0]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public async Task A_snapshot_has_all_actors_wherever_it_is_cut(int partBytes)
    {
        for (var i = 0; i < 20; i++) await _bank[$"a{i}"].AskAsync(new Deposit(i + 1));
        await _bank["a3"].TellAsync(new Remember("interest", TimeSpan.FromDays(1), 3));
        var before = _bank.Snapshot();
        _bank.Restart(partBytes);
        Assert.Equal(before, _bank.Snapshot());
        Assert.Equal(20, await _bank.BalanceOfAsync("a19"));
    }

    [Fact]
    public async Task Which_actors_are_active_makes_no_difference()
    {
        using var lazy = new Bank(maxActive: 0, decides: _decides);
        foreach (var bank in new[] { _bank, lazy })
        {
            for (var i = 0; i < 100; i++) await bank[$"a{i * 7 % 30}"].AskAsync(new Deposit(i + 1));
        }

        Assert.Equal(_bank.Snapshot(), lazy.Snapshot());
    }

    [Theory]
    [InlineData("")]
    [InlineData(256)]
    public void A_name_that_is_empty_or_too_long_is_rejected(object name) =>
        Assert.Throws<ArgumentException>(() => _bank[name as string ?? new string('a', (int)name)]);
}

/// <summary>All of that holds when the leader alone runs the handlers.</summary>
public sealed class DecidedActorTests() : ActorTests(decides: true);
