using System.Text;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>What operators see of actors.</summary>
public sealed class InspectionTests : IDisposable
{
    private static readonly string[] Names = ["ann", "anna", "bob"];

    private readonly Bank _bank = new();

    public void Dispose() => _bank.Dispose();

    [Fact]
    public async Task A_kind_has_the_sums_of_its_actors_also_after_deletions_and_a_restart()
    {
        foreach (var name in Names) await _bank[name].AskAsync(new Deposit(5));
        await _bank["ann"].AskAsync(new Deposit(500));
        await _bank["bob"].TellAsync(new Close());
        var bytes = _bank.Machine.Actors.Sum(actor => actor.Record.State.Length);

        var before = Assert.Single((await _bank.Inspector.GetOverviewAsync()).Kinds);
        _bank.Restart();
        var after = Assert.Single((await _bank.Inspector.GetOverviewAsync()).Kinds);

        Assert.Equal(("Account", 2, bytes, 5), (before.Name, before.Actors, before.Bytes, before.CommandsPerMinute));
        Assert.Equal(("Account", 2, bytes, 0), (after.Name, after.Actors, after.Bytes, after.CommandsPerMinute));
    }

    [Fact]
    public async Task A_kind_without_actors_is_there_too() =>
        Assert.Equal(("Account", 0, 0), Assert.Single((await _bank.Inspector.GetOverviewAsync()).Kinds) switch
        {
            var kind => (kind.Name, kind.Actors, kind.Bytes),
        });

    [Fact]
    public async Task Calls_are_counted_by_their_outcome()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        await Assert.ThrowsAsync<ActorRefusedException>(() => _bank["ann"].AskAsync(new Deposit(0)));
        await Assert.ThrowsAsync<ActorFailedException>(() => _bank["ann"].AskAsync(new Misbehave(Throws: true)));
        await _bank.BalanceOfAsync("ann");

        var kind = Assert.Single((await _bank.Inspector.GetOverviewAsync()).Kinds);

        Assert.Equal(new CallStatistics(1, 1, 1, 0, TimeSpan.Zero, TimeSpan.Zero), kind.Commands);
        Assert.Equal(new CallStatistics(1, 0, 0, 0, TimeSpan.Zero, TimeSpan.Zero), kind.Queries);
    }

    [Fact]
    public void A_call_that_the_group_refuses_does_not_count_as_unanswered()
    {
        Exception[] refusals = [new RequestRefusedException(""), new OverloadedException(""), new NoSpaceException("")];
        Exception[] silences = [new OutcomeUnknownException("Late."), new RaftUnavailableException("No leader.")];

        Assert.All(refusals, refusal => Assert.Equal(CallOutcome.Refused, CallMeter.OutcomeOf(refusal)));
        Assert.All(silences, silence => Assert.Equal(CallOutcome.Unanswered, CallMeter.OutcomeOf(silence)));
    }

    [Fact]
    public void The_calls_of_several_processes_become_one_figure()
    {
        var fast = new CallTally();
        var slow = new CallTally();
        for (var i = 1; i <= 97; i++) fast.Add(CallOutcome.Done, TimeSpan.FromMicroseconds(i));
        for (var i = 1; i <= 3; i++) slow.Add(CallOutcome.Refused, TimeSpan.FromMicroseconds(12_345 * i));
        slow.Add(CallOutcome.Unanswered, TimeSpan.FromSeconds(10));

        var calls = CallStatistics.Of([fast.Report(), slow.Report()]);

        Assert.Equal(
            new CallStatistics(97, 3, 0, 1, TimeSpan.FromMicroseconds(50), TimeSpan.FromMicroseconds(25_000)), calls);
    }

    [Fact]
    public async Task The_busiest_actors_are_those_of_the_last_minute()
    {
        for (var i = 0; i < 5; i++) await _bank["ann"].AskAsync(new Deposit(1));
        _bank.Now = TimeSpan.FromSeconds(50);
        for (var i = 0; i < 3; i++) await _bank["bob"].AskAsync(new Deposit(1));

        var first = await _bank.Inspector.GetOverviewAsync();
        _bank.Now = TimeSpan.FromSeconds(70);
        var second = await _bank.Inspector.GetOverviewAsync();

        Assert.Equal([("ann", 5), ("bob", 3)], first.Busiest.Select(actor => (actor.Name, actor.CommandsPerMinute)));
        Assert.Equal([("bob", 3)], second.Busiest.Select(actor => (actor.Name, actor.CommandsPerMinute)));
    }

    /// <summary>The fixture remembers 100 commands.</summary>
    [Fact]
    public async Task The_frequency_is_that_of_the_remembered_commands_if_there_were_more()
    {
        for (var i = 0; i < 300; i++)
        {
            _bank.Now += TimeSpan.FromMilliseconds(100);
            await _bank[i % 4 == 0 ? "bob" : "ann"].AskAsync(new Deposit(1));
        }

        var busiest = (await _bank.Inspector.GetOverviewAsync()).Busiest;

        Assert.Equal(["ann", "bob"], busiest.Select(actor => actor.Name));
        Assert.InRange(busiest[0].CommandsPerMinute, 440, 460);
        Assert.InRange(busiest[1].CommandsPerMinute, 145, 155);
    }

    [Fact]
    public async Task Actors_are_listed_by_the_start_of_their_names_a_page_at_a_time()
    {
        foreach (var name in Names) await _bank[name].AskAsync(new Deposit(5));

        var first = await _bank.Inspector.ListAsync("Account", limit: 2);
        var second = await _bank.Inspector.ListAsync("Account", after: first.Next!, limit: 2);
        var prefixed = await _bank.Inspector.ListAsync("Account", prefix: "ann");
        var none = await _bank.Inspector.ListAsync("Account", prefix: "z");

        Assert.Equal(["ann", "anna"], first.Actors.Select(actor => actor.Name));
        Assert.Equal("anna", first.Next);
        Assert.Equal(["bob"], second.Actors.Select(actor => actor.Name));
        Assert.Null(second.Next);
        Assert.Equal(["ann", "anna"], prefixed.Actors.Select(actor => actor.Name));
        Assert.Empty(none.Actors);
    }

    [Fact]
    public async Task An_actor_has_its_state_its_reminders_and_its_newest_commands()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromSeconds(10), 1));
        await _bank["ann"].TellAsync(new Remember("bonus", TimeSpan.FromSeconds(90), 1));
        _bank.Now = TimeSpan.FromSeconds(10);
        await _bank.DeliverAsync();
        await Assert.ThrowsAsync<ActorRefusedException>(() => _bank["ann"].AskAsync(new Deposit(0)));

        var ann = await _bank.Inspector.FindAsync("Account", "ann");

        Assert.Equal("{\"Balance\":6,\"From\":[]}", Encoding.UTF8.GetString(ann.State!.Value.Span));
        Assert.Equal(("accounts-0", 1, new LogIndex(2)), (ann.Group, ann.Version, ann.CommandsSince));
        Assert.Equal([new PendingReminder("bonus", TimeSpan.FromSeconds(80))], ann.Reminders);
        Assert.Equal(
            [
                ("Deposit", TimeSpan.Zero, CommandSender.Caller, CommandOutcome.Refused),
                ("Deposit", TimeSpan.Zero, CommandSender.Reminder, CommandOutcome.Done),
                ("Remember", TimeSpan.FromSeconds(10), CommandSender.Caller, CommandOutcome.Done),
                ("Remember", TimeSpan.FromSeconds(10), CommandSender.Caller, CommandOutcome.Done),
                ("Deposit", TimeSpan.FromSeconds(10), CommandSender.Caller, CommandOutcome.Done),
            ],
            ann.Commands.Select(command => (command.Message, command.Age, command.Sender, command.Outcome)));
    }

    [Fact]
    public async Task A_command_says_that_another_actor_has_sent_it()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        await _bank["ann"].AskAsync(new Transfer("bob", 5));
        await _bank.DeliverAsync();

        var bob = await _bank.Inspector.FindAsync("Account", "bob");

        Assert.Equal(CommandSender.Actor, Assert.Single(bob.Commands).Sender);
    }

    [Fact]
    public async Task A_deleted_actor_has_no_state_and_still_its_commands()
    {
        await _bank["ann"].AskAsync(new Deposit(5));
        await _bank["ann"].TellAsync(new Close());

        var ann = await _bank.Inspector.FindAsync("Account", "ann");

        Assert.Null(ann.State);
        Assert.Equal(["Close", "Deposit"], ann.Commands.Select(command => command.Message));
    }

    /// <summary>The commands are in the memory of the node, and the reminder's time is in the snapshot.</summary>
    [Fact]
    public async Task After_a_restart_from_a_snapshot_a_node_knows_only_what_it_has_applied_since()
    {
        await _bank["ann"].TellAsync(new Remember("interest", TimeSpan.FromSeconds(10), 1));
        _bank.Restart();

        var before = await _bank.Inspector.FindAsync("Account", "ann");
        await _bank["bob"].AskAsync(new Deposit(5));
        var after = await _bank.Inspector.FindAsync("Account", "ann");

        Assert.Equal((0, LogIndex.Zero), (before.Commands.Count, before.CommandsSince));
        Assert.Equal([new PendingReminder("interest", DueIn: null)], before.Reminders);
        Assert.Equal((0, new LogIndex(3)), (after.Commands.Count, after.CommandsSince));
        Assert.Equal([new PendingReminder("interest", TimeSpan.FromSeconds(10))], after.Reminders);
    }

    [Fact]
    public async Task An_unknown_kind_is_refused_with_those_that_there_are()
    {
        var listed = await Assert.ThrowsAsync<ActorDefinitionException>(() => _bank.Inspector.ListAsync("account"));
        var found = await Assert.ThrowsAsync<ActorDefinitionException>(() => _bank.Inspector.FindAsync("account", "ann"));

        Assert.Equal("There are no actors of the kind account. There are Account.", listed.Message);
        Assert.Equal(listed.Message, found.Message);
    }
}
