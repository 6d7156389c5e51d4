using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>What operators see of the handlers that have ended: their durations and their exceptions.</summary>
public sealed class MethodFigureTests : WorkerTests
{
    [Fact]
    public async Task A_recent_command_has_its_duration_and_the_start_of_its_exception()
    {
        Take(TimeSpan.FromSeconds(2));
        _ = Get("ann").AskAsync(new Add(-1));
        _ = WorkAsync("ann", (_, _) => throw new IOException(new string('x', 5000)));

        var commands = (await Bank.Inspector.FindAsync("Worker", "ann")).Commands;

        Assert.Equal(
            [$"IOException: {new string('x', 987)}…", "There is not enough.", null], commands.Select(one => one.Error));
        Assert.Equal([0, 0, 2], commands.Select(one => one.Duration!.Value.TotalSeconds));
    }

    [Fact]
    public void The_oldest_commands_lose_their_errors_beyond_a_limit_in_bytes()
    {
        var (recent, error) = (new RecentCommands(max: 300, () => default), new string('x', 1000));
        for (var i = 1; i <= 1000; i++)
        {
            var context = new CommandContext(new LogIndex(i), new Term(1), default);
            recent.Add(context, "a", "T", null, Outcome.OutcomeOneofCase.Failed);
            recent.Complete("a", TimeSpan.Zero, error);
        }

        var kept = recent.Of("a").TakeWhile(one => one.Error is not null).Count();

        Assert.InRange(kept * 2000, RecentCommands.MaxErrorBytes * 9 / 10, RecentCommands.MaxErrorBytes);
        Assert.Equal(kept, recent.Of("a").Count(one => one.Error is not null));
    }

    [Fact]
    public async Task A_transaction_that_fails_after_its_handler_has_returned_counts_as_failed()
    {
        var never = new TaskCompletionSource<string>();
        var call = Get("k/a").AskAsync(new WorkTogether(Script((_, context) =>
        {
            var forgotten = context.Get<Worker>("k/b").AskAsync(new Work(Script((_, _) => never.Task)));
            return Task.FromResult($"{forgotten.IsCompleted}");
        })));

        var method = Assert.Single(await MethodsAsync(), one => one.Method == "WorkTogether");

        Assert.True(call.IsFaulted);
        Assert.Equal((0, 1), (method.Done, method.Failed));
    }

    [Fact]
    public async Task Methods_that_fail_come_first_and_then_the_slowest()
    {
        for (var i = 0; i < 98; i++) Take(TimeSpan.FromMilliseconds(10));
        for (var i = 0; i < 2; i++) Take(TimeSpan.FromSeconds(3));
        _ = Get("ann").AskAsync(new Add(-1));
        _ = Get("bob").AskAsync(new Look(Script((_, _) => throw new IOException("No disk."))));
        Bank.Now = TimeSpan.FromMinutes(2);

        var methods = await MethodsAsync();

        Assert.Equal(
            [("Look", 0, 0, 1, 0.5), ("Work", 100, 0, 0, 50), ("Add", 0, 1, 0, 0.5)],
            methods.Select(one => (one.Method, (int)one.Done, (int)one.Refused, (int)one.Failed, one.PerMinute)));
        Assert.Equal(("bob", "IOException: No disk."), (methods[0].LastFailed, methods[0].LastError));
        Assert.InRange(methods[1].Median.TotalMilliseconds, 10, 11.25);
        Assert.InRange(methods[1].Percentile99.TotalSeconds, 3, 3.375);
    }

    [Fact]
    public async Task An_answer_that_is_cut_counts_the_methods_that_it_lacks()
    {
        Take(TimeSpan.Zero);
        _ = Get("ann").AskAsync(new Add(1));
        _ = Get("bob").AskAsync(new Look(Script((_, _) => throw new IOException("No disk."))));
        Assert.Empty((await Bank.Inspector.GetMethodsAsync()).OmittedMethods);

        // The node's name leaves room for one method.
        var node = new string('n', ActivityReporter.MaxBytes - 100);
        var inspector = new ActivityInspector(["g-0"], Routers.Of([Bank]), (question, _) => [Bank.ReportAsync(question, node)]);
        var overview = await inspector.GetMethodsAsync(CancellationToken.None);

        Assert.Equal(("Look", 2), (Assert.Single(overview.Methods).Method, overview.OmittedMethods[node]));
    }

    [Fact]
    public async Task A_run_is_forgotten_after_five_minutes_and_so_is_its_error()
    {
        _ = WorkAsync("ann", (_, _) => throw new IOException("No disk."));
        Pass(TimeSpan.FromSeconds(299));
        Assert.Equal(1, Assert.Single(await MethodsAsync()).Failed);

        Pass(TimeSpan.FromSeconds(1));
        Assert.Empty(await MethodsAsync());
        Take(TimeSpan.Zero);

        var method = Assert.Single(await MethodsAsync());
        Assert.Equal((1, 0, null), (method.Done, method.Failed, method.LastError));
    }

    [Fact]
    public async Task A_message_that_exceeds_its_time_has_failed_but_a_run_that_loses_its_leader_does_not_count()
    {
        Send((_, _) => new TaskCompletionSource<string>().Task);
        Pass(TimeSpan.FromSeconds(31));
        _ = WorkAsync("bob", (_, _) => new TaskCompletionSource<string>().Task);
        Node.StepDown();
        Node.Run();

        var method = Assert.Single(await MethodsAsync());

        Assert.Equal((1, 1, "ann"), (method.Done, method.Failed, method.LastFailed));
        Assert.Contains("HandlerTimeout", method.LastError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Operators_see_inner_exceptions_even_behind_a_long_message_but_nothing_stores_them()
    {
        var message = new string('x', 500);
        Send((_, _) => throw new InvalidOperationException(message, new IOException("No disk.")));

        var shown = $"InvalidOperationException: {message[..173]}… ---> IOException: No disk.";
        Assert.Equal(shown, await LastErrorOfAsync("ann"));
        Assert.Equal(shown, Assert.Single(await MethodsAsync()).LastError);
        Assert.Equal($"InvalidOperationException: {message}", Assert.Single(Failed()).Error);
    }

    [Fact]
    public async Task Operators_see_which_callee_has_thrown_or_refused_but_the_caller_does_not()
    {
        var broken = new Work(Script((_, _) => throw new IOException("No disk.")));
        var passed = WorkAsync("ann", (_, context) => context.Get<Worker>("bob").AskAsync(broken));
        var refused = WorkAsync("cat", async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new Add(-1))}");
        _ = WorkAsync("dan", async (_, context) =>
        {
            try
            {
                return await context.Get<Worker>("eve").AskAsync(broken);
            }
            catch (ActorFailedException e)
            {
                throw new InvalidOperationException("Not paid.", e);
            }
        });

        Assert.Equal("In its call of Worker bob: IOException: No disk.", await LastErrorOfAsync("ann"));
        Assert.Equal("In its call of Worker bob: There is not enough.", await LastErrorOfAsync("cat"));
        Assert.Equal(
            "InvalidOperationException: Not paid. ---> In its call of Worker eve: IOException: No disk.",
            await LastErrorOfAsync("dan"));
        Assert.Equal("IOException: No disk.", await LastErrorOfAsync("eve"));
        Assert.DoesNotContain("bob", Thrown<ActorFailedException>(passed), StringComparison.Ordinal);
        Assert.Equal("There is not enough.", Thrown<ActorRefusedException>(refused));
    }

    [Theory]
    [InlineData(true, "IOException: No disk.")]
    [InlineData(false, "HandlerTimeout")]
    public async Task A_tick_that_throws_or_exceeds_its_time_is_a_failure_of_its_method(bool throws, string error)
    {
        var tick = Script((_, _) => throws ? throw new IOException("No disk.") : new TaskCompletionSource<string>().Task);
        Now(WorkAsync("ann", (state, context) =>
        {
            context.StartTimer("tick", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10), new Work(tick));
            return Task.FromResult($"{++state.Count}");
        }));
        Pass(TimeSpan.FromSeconds(1));
        Pass(TimeSpan.FromSeconds(31));

        var method = Assert.Single(await MethodsAsync());

        Assert.Equal((1, 1, "ann"), (method.Done, method.Failed, method.LastFailed));
        Assert.Contains(error, method.LastError, StringComparison.Ordinal);
    }

    private async Task<string?> LastErrorOfAsync(string name) =>
        (await Bank.Inspector.FindAsync("Worker", name)).Commands[0].Error;

    private async Task<IReadOnlyList<MethodOverview>> MethodsAsync() => (await Bank.Inspector.GetMethodsAsync()).Methods;

    private void Take(TimeSpan time) => Now(WorkAsync("ann", (_, _) =>
    {
        Bank.Now += time;
        return Task.FromResult("");
    }));
}
