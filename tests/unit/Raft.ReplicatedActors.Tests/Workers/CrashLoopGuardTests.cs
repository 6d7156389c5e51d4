using System.Buffers;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Deciding;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Time;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Workers;

/// <summary>Leaders are lost between a handler and the commit of its decision, as when the handler ends them.</summary>
public sealed class CrashLoopGuardTests : IDisposable
{
    private readonly Bank _bank = Alarms.NewBank(notesAttempts: true);

    private FakeNode Node => _bank.Node;

    private List<Attempt> Attempts =>
        [.. Node.Log.Select(entry => ActorCommand.Parser.ParseFrom(entry.Command.Span).Attempt).OfType<Attempt>()];

    public void Dispose() => _bank.Dispose();

    [Fact]
    public async Task Only_a_repeated_command_is_noted_and_it_runs_when_the_note_is_committed()
    {
        var told = await BeginAsync(() => _bank.TellAsync(new Ring("fail")));
        Assert.Empty(Attempts);

        Node.FailOver();
        Assert.Single(_bank.Failures);
        Node.Commit();
        Assert.Equal(2, _bank.Failures.Count);
        Node.Commit();

        await Assert.ThrowsAsync<ActorFailedException>(() => told);
        Assert.Single(Attempts);
        var snapshot = new ReadOnlySequence<byte>(_bank.Snapshot());
        Assert.True(SnapshotRecords.TryRead(SnapshotHeader.Parser, ref snapshot, out var header));
        Assert.Empty(header.Attempts);
    }

    [Fact]
    public async Task A_command_within_which_a_process_ended_fails_without_running_again()
    {
        var told = await BeginAsync(() => _bank.TellAsync(new Ring("ring")));
        LoseNotedAttempt();

        Node.HoldsCommits = false;
        _bank.Restart();
        Assert.False(told.IsCompleted);
        await ReportEndingAsync();

        Assert.True(told.IsCompleted);
        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => told);
        Assert.StartsWith("A process ended while Alarm handled Ring, so that is not", failure.Message, StringComparison.Ordinal);
        Assert.Empty(await _bank.RungAsync());
    }

    [Theory]
    [InlineData(1, 30)]
    [InlineData(100, 110)]
    public async Task A_command_that_two_leaders_have_lost_runs_when_the_second_has_had_time_to_report(int elected, int runs)
    {
        var told = await BeginAsync(() => _bank.TellAsync(new Ring("ring")));
        LoseNotedAttempt();

        _bank.At(elected);
        Node.HoldsCommits = false;
        Node.FailOver();
        _bank.At(runs - 1, runs);

        await told;
        Assert.Equal([$"ring {runs}"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_command_runs_at_once_when_the_leader_that_lost_it_says_that_it_has_survived()
    {
        var told = await BeginAsync(() => _bank.TellAsync(new Ring("ring")));
        LoseNotedAttempt();
        Node.HoldsCommits = false;
        Node.FailOver();
        Assert.False(told.IsCompleted);

        await Node.ProposeAsync(Assert.Single(_bank.Reports).ToByteArray());

        Assert.True(told.IsCompletedSuccessfully);
        Assert.Equal(["ring 0"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_late_report_of_one_leader_says_nothing_about_the_attempt_of_the_next()
    {
        var told = await BeginAsync(() => _bank.TellAsync(new Ring("ring")));
        LoseNotedAttempt();
        Node.FailOver();
        _bank.At(30);
        Node.Commit(1);
        Node.HoldsCommits = false;
        Node.FailOver();

        await Node.ProposeAsync(_bank.Reports[0].ToByteArray());

        Assert.False(told.IsCompleted);
    }

    [Fact]
    public async Task A_former_leader_reports_a_handler_that_still_runs_only_when_it_has_returned()
    {
        var goesOn = new TaskCompletionSource();
        var services = new ServiceCollection().AddSingleton(goesOn);
        using var bank = new Bank(options => options.Add<Waiter>(), decides: true, services: services, notesAttempts: true);
        await bank["a"].TellAsync(new Deposit(1));
        _ = bank.Actors.Get<Waiter>("a").TellAsync(new Hush());
        bank.Node.FailOver();
        bank.Node.FailOver();
        Assert.Empty(bank.Reports);

        goesOn.SetResult();
        bank.Node.Run();

        Assert.Single(Assert.Single(bank.Reports).Survived.Ids);
    }

    [Fact]
    public void Reports_about_attempts_pass_a_queue_that_is_full_of_commands_which_wait_for_them()
    {
        ActorCommand[] reports = [new() { Ended = ActorKey.Bytes(Guid.AllBitsSet) }, new() { Survived = new SurvivedAttempts() }];

        Assert.All(reports, report => Assert.True(_bank.Machine.IsAwaited(report.ToByteArray())));
    }

    [Fact]
    public async Task Many_failovers_in_a_row_neither_fail_nor_lose_a_message()
    {
        await BeginAsync(SendMessageAsync);
        LoseNotedAttempt();
        for (var lost = 1; lost < 5; lost++)
        {
            Node.FailOver();
            _bank.At(lost * 1000);
            _ = SendMessageAsync();
            Node.Commit(1);
        }

        Node.HoldsCommits = false;
        Node.FailOver();
        _bank.At(5000);
        await SendMessageAsync();
        await _bank.DeliverAsync();

        Assert.Equal(6, Attempts.DistinctBy(attempt => attempt.Term).Count());
        Assert.Equal(["ring 5000"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_message_within_which_a_process_ended_is_kept_for_later_while_its_actor_goes_on()
    {
        await BeginAsync(SendMessageAsync);
        LoseNotedAttempt();
        Node.HoldsCommits = false;
        Node.FailOver();
        await ReportEndingAsync();
        await ReportEndingAsync();

        _bank.Restart();
        _bank.At(599);
        await Assert.ThrowsAsync<OverloadedException>(SendMessageAsync);
        await _bank.TellAsync(new Ring("other"));
        _bank.At(600);
        await SendMessageAsync();
        await _bank.DeliverAsync();

        Assert.Equal(["other 599", "ring 600"], await _bank.RungAsync());
        Assert.Contains("is kept, and runs again at 2030-01-01 00:10:00Z", _bank.Failures[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reminder_within_which_a_process_ended_is_kept_for_later_while_others_of_its_actor_fire()
    {
        await _bank.TellAsync(new RingAt("first", Alarms.Start.AddSeconds(1), "first"));
        await _bank.TellAsync(new RingAt("second", Alarms.Start.AddSeconds(20), "second"));
        Node.HoldsCommits = true;
        _bank.At(1);
        LoseNotedAttempt();
        Node.HoldsCommits = false;
        Node.FailOver();
        await ReportEndingAsync();

        _bank.At(20, 601);

        Assert.Equal(["second 20", "first 601"], await _bank.RungAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Such_a_reminder_is_shown_as_postponed_until_it_fires_or_is_replaced(bool isReplaced)
    {
        await _bank.TellAsync(new RingAt("first", Alarms.Start.AddSeconds(1), "first"));
        Node.HoldsCommits = true;
        _bank.At(1);
        LoseNotedAttempt();
        Node.HoldsCommits = false;
        Node.FailOver();
        _bank.At(2);
        Assert.NotEmpty((await _bank.Inspector.GetRunningAsync()).Postponed);
        await ReportEndingAsync();
        _bank.At(4);

        var postponed = Assert.Single((await _bank.Inspector.FindAsync(nameof(Alarm), "a")).Postponed);
        if (isReplaced) await _bank.TellAsync(new RingAt("first", Alarms.Start.AddDays(1), "later"));
        else _bank.At(601);

        Assert.Equal(("first", Alarms.Start.AddSeconds(601)), (postponed.Reminder, postponed.Until));
        Assert.StartsWith("A process ended", postponed.Why, StringComparison.Ordinal);
        Assert.Empty((await _bank.Inspector.GetRunningAsync()).Postponed);
    }

    [Fact]
    public async Task A_command_that_waits_for_the_report_of_a_former_leader_says_so()
    {
        await BeginAsync(() => _bank.TellAsync(new Ring("ring")));
        LoseNotedAttempt();
        Node.FailOver();

        Assert.Equal(CommandWait.Restart, Assert.Single((await _bank.Inspector.GetRunningAsync()).Oldest).Awaits);
    }

    [Fact]
    public async Task A_message_within_which_three_processes_ended_is_parked_and_can_be_resent()
    {
        await BeginAsync(SendMessageAsync);
        await EndThreeProcessesAsync(start: 0, () => _ = SendMessageAsync());
        await SendMessageAsync();

        var parked = Assert.Single((await _bank.Inspector.Messages.ListAsync()).Messages);
        Assert.Equal((FailedMessageStatus.Parked, "3 processes ended while Alarm handled Ring."), (parked.Status, parked.Error));
        Assert.Empty(await _bank.RungAsync());
        await _bank.Inspector.Messages.ResendAsync(parked.Kind, parked.Name, parked.Id);
        await _bank.DeliverAsync();
        Assert.Equal(["ring 3000"], await _bank.RungAsync());
        Assert.Equal(4, Attempts.Count);
    }

    [Fact]
    public async Task A_periodic_reminder_within_which_three_processes_ended_is_parked_and_rests_until_that_is_resolved()
    {
        await _bank.TellAsync(new RingEvery("bell", TimeSpan.FromSeconds(1)));
        Node.HoldsCommits = true;
        _bank.At(1);
        await EndThreeProcessesAsync(start: 1, () => { });
        _bank.At(3002, 4000, 5000);

        var parked = Assert.Single((await _bank.Inspector.Messages.ListAsync()).Messages);
        Assert.Empty(await _bank.RungAsync());
        await _bank.Inspector.Messages.DiscardAsync(parked.Kind, parked.Name, parked.Id);
        _bank.At(5001);
        Assert.Equal(["ring 5001"], await _bank.RungAsync());
    }

    [Fact]
    public async Task A_message_that_waits_for_a_report_keeps_the_reservation_of_its_actor()
    {
        var (scripts, goesOn) = (new Deciding.Scripts(), new TaskCompletionSource());
        scripts.ByName["next"] = async (state, context) =>
        {
            var number = await context.Get<Worker>("cell").AskAsync(new GetCount());
            await context.Get<Worker>("log").AskAsync(new Add(1));
            await goesOn.Task;
            await context.Get<Worker>("cell").AskAsync(new Add(1));
            return state.Text += number;
        };
        var services = new ServiceCollection().AddSingleton(scripts).AddScoped<Tool>();
        using var bank = new Bank(
            options => options.Add<Worker>().PlaceBy<Worker>(_ => "k"), decides: true, services: services, notesAttempts: true);
        await bank["a"].TellAsync(new Deposit(1));
        var message = bank.Catalog.CallOf(bank.Catalog.KindOf(typeof(Worker)), "desk", new Work("next"), key: null);
        (message.Source, message.Effect) = ("1@other", ActorKey.Bytes(Guid.AllBitsSet));
        var sent = bank.Node.ProposeAsync(new ActorCommand { Groups = 1, Version = 1, Call = message }.ToByteArray());
        bank.Node.FailOver();
        bank.Node.FailOver();

        bank.At(3);
        var other = bank.Actors.Get<Worker>("desk").AskAsync(new Work("next"));
        goesOn.SetResult();
        bank.At(30);

        Assert.True(sent.IsCompletedSuccessfully);
        Assert.Equal("01", await other);
    }

    [Fact]
    public async Task Without_a_thread_a_caller_gets_a_sentence_and_a_message_waits()
    {
        await _bank.TellAsync(new Silence("bell"));
        Node.Refusal = "No thread is free.";

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => _bank.TellAsync(new Ring("call")));
        await Assert.ThrowsAsync<OverloadedException>(SendMessageAsync);
        Node.Refusal = null;
        await SendMessageAsync();

        Assert.Equal("No thread is free.", failure.Message);
        Assert.Equal(["ring 0"], await _bank.RungAsync());
    }

    /// <summary>The handler runs for the first time, and its decision is not committed.</summary>
    private async Task<Task> BeginAsync(Func<Task> send)
    {
        await _bank.TellAsync(new Silence("bell"));
        Node.HoldsCommits = true;
        return send();
    }

    /// <summary>The next leader notes the attempt and runs the handler. Its decision is not committed either.</summary>
    private void LoseNotedAttempt()
    {
        Node.FailOver();
        Node.Commit(1);
        Assert.Equal((1, 1), (Attempts.Count, Node.Uncommitted));
    }

    /// <summary>The command runs again after 10 and 40 minutes, and each time its process ends.</summary>
    private async Task EndThreeProcessesAsync(int start, Action send)
    {
        LoseNotedAttempt();
        foreach (var second in (int[])[600, 3000, 0])
        {
            Node.HoldsCommits = false;
            Node.FailOver();
            await ReportEndingAsync();
            if (second == 0) return;
            Node.HoldsCommits = true;
            _bank.At(start + second);
            send();
            Node.Commit(1);
        }
    }

    private Task SendMessageAsync()
    {
        static Call RingOf(string sound) => new()
        {
            Kind = nameof(Alarm),
            Name = "a",
            Type = nameof(Ring),
            Message = ByteString.CopyFromUtf8($$"""{"Sound":"{{sound}}"}"""),
        };
        var call = RingOf("ring");
        (call.Source, call.Effect, call.IfRefused) = ("1@other", ActorKey.Bytes(Guid.AllBitsSet), RingOf("refused"));
        call.IsRepeated = Attempts.Count > 0;
        return Node.ProposeAsync(new ActorCommand { Groups = 1, Version = 1, Call = call }.ToByteArray());
    }

    private async Task ReportEndingAsync() =>
        await Node.ProposeAsync(new ActorCommand { Groups = 1, Version = 1, Ended = Attempts[0].Id }.ToByteArray());

    public sealed class Waiter(TaskCompletionSource goesOn) : ReplicatedActor<AlarmState>
    {
        public async Task Handle(Hush hush) => await goesOn.Task;
    }
}
