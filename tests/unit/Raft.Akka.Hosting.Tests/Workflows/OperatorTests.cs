using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Raft.Simulation.Testing;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>An operator lists, reads and orders workflows through the library, here that of the test host.</summary>
public sealed class OperatorTests
{
    private const string Kind = nameof(Script);

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly RetryPolicy Once = new() { MaxAttempts = 1 };

    [Fact]
    public void A_paused_workflow_is_listed_with_its_errors_and_goes_on_when_it_is_resumed()
    {
        var errors = new Queue<string>(["Down.", "Down.", "Slow."]);
        void Charge() => _ = errors.TryDequeue(out var error) ? throw new IOException(error) : 0;
        new Play((w, _) => w.Do("charge", then: Charge, retry: new() { MaxAttempts = 3 })).Test(async (test, flow) =>
        {
            var retrying = Assert.Single((await FindAsync(test)).Steps);
            Assert.Equal((WorkflowStepStatus.Retrying, 1), (retrying.Status, retrying.Attempts));
            Assert.True(retrying.Due > test.UtcNow);
            await test.AdvanceAsync(Minute);

            var listed = Assert.Single((await test.Workflows.ListAsync(new() { Status = WorkflowStatus.Paused })).Workflows);
            var failed = Assert.Single((await FindAsync(test)).Steps);
            Assert.Equal(new ListedWorkflow(Kind, "a", (await flow.GetStatusAsync())!), listed);
            Assert.Equal(("charge", WorkflowStepStatus.Failed, 3), (failed.Name, failed.Status, failed.Attempts));
            Assert.Equal([("IOException: Down.", 2), ("IOException: Slow.", 1)], failed.Failures.Select(f => (f.Error, f.Count)));

            Assert.Equal(WorkflowStatus.Running, (await test.Workflows.ResumeAsync(Kind, "a")).Status);
            await flow.GetResultAsync();
            var done = await FindAsync(test);
            Assert.Equal(("0", "\"charge\"", 4), (done.Input, done.Result, done.Steps[0].Attempts));
            Assert.Equal([WorkflowEventKind.Paused, WorkflowEventKind.Resumed], done.Events.Select(one => one.Kind));
        });
    }

    [Fact]
    public void A_timeline_has_calls_waits_signals_and_children() => new Play(async (w, input) =>
    {
        if (input == 1) throw new ActorRefusedException("Not today.");
        await w.Shelf.Take(3);
        await Record.ExceptionAsync(() => w.Other("child").RunAsync(1));
        await w.WaitFor(1);
        await w.Wait<Note>();
        await w.Sleep(30);
        return "";
    }).Test(async (test, flow) =>
    {
        await test.AdvanceAsync(TimeSpan.FromDays(2));
        await flow.SignalAsync(new Note("x"));
        await flow.SignalAsync(new Note("x"));

        var found = await FindAsync(test);

        Assert.Equal(
            [
                "Call Take Shelf/shelf Done 7", "Call Start Script/child Done ", "Child  Script/child Refused Not today.",
                "Signal Note  TimedOut ", "Signal Note  Done {\"Text\":\"x\"}", "Delay   Waiting ",
            ],
            found.Steps.Select(step => $"{step.Kind} {step.Name} {step.Actor} {step.Status} {step.Result}{step.Refusal}"));
        Assert.Equal(found.Steps[^1].BeganAt.AddDays(30), found.Steps[^1].Due);
        Assert.Equal([5, 6], found.Events.Select(signal => signal.AfterStep));
        Assert.Equal([found.Events[1]], found.UnreadSignals);
        Assert.Equal("Script/a", (await FindAsync(test, "child")).Parent);
        Assert.Null(await test.Workflows.FindAsync(Kind, "other"));
    });

    [Fact]
    public void A_history_of_several_pages_is_read_whole_and_is_that_of_the_present_run() => new Play(async (w, input) =>
    {
        await Task.WhenAll(Enumerable.Range(0, 150).Select(i => w.Work($"{i}", _ => Task.FromResult(new string('x', 1000)))));
        return input == 0 ? await w.Again(1) : "";
    }).Test(async (test, flow) =>
    {
        await flow.GetResultAsync();

        var found = await FindAsync(test);

        Assert.Equal(("1", true), (found.Input, found.ContinuedAt > found.Info.StartedAt));
        Assert.Equal(Enumerable.Range(1, 150), found.Steps.Select(step => step.Number));
        Assert.All(found.Steps, step => Assert.InRange(step.Result!.Length, 400, 510));
    });

    [Theory]
    [InlineData(false, WorkflowStatus.Undone, "charge ship unship refund")]
    [InlineData(true, WorkflowStatus.Undone, "charge refund")]
    [InlineData(null, WorkflowStatus.Terminated, "charge")]
    public void A_cancelled_workflow_stays_paused_until_it_is_resumed_forced_or_terminated(
        bool? forces, WorkflowStatus status, string log)
    {
        var isDown = true;
        var play = new Play(async (w, _) =>
        {
            await w.Do("charge");
            w.Undo(() => w.Do("refund"));
            await w.Do("ship", then: () => _ = isDown ? throw new IOException() : 0, retry: Once);
            w.Undo(() => w.Do("unship"));
            return await w.Do("mail");
        });
        play.Test(async (test, flow) =>
        {
            isDown = false;
            Assert.Equal(WorkflowStatus.Paused, (await test.Workflows.CancelAsync(Kind, "a")).Status);
            Assert.True((await FindAsync(test)).IsCancelled);

            await (forces switch
            {
                false => test.Workflows.ResumeAsync(Kind, "a"),
                true => test.Workflows.ForceCancelAsync(Kind, "a"),
                null => test.Workflows.TerminateAsync(Kind, "a"),
            });
            await test.AdvanceAsync(Minute);

            var found = await FindAsync(test);
            Assert.Equal((status, log), (found.Info.Status, string.Join(' ', play.Log)));
            Assert.Equal(forces == false ? WorkflowStepStatus.Done : WorkflowStepStatus.Dropped, found.Steps[1].Status);
            Assert.All(found.Steps, step => Assert.Equal(step.Number > 2, step.IsUndo));
            await Assert.ThrowsAsync<ActorRefusedException>(() => test.Workflows.ResumeAsync(Kind, "a"));
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(100)]
    public void Pages_have_each_workflow_of_all_kinds_and_statuses_once_and_the_newest_first(int limit) => Simulate
        .Actors(actors => actors.AddWorkflow<Script>().AddWorkflow<Nap>().Groups = 3)
        .Services(services => services.AddSingleton<Stage>().AddSingleton(new Play(
            async (w, input) => input == 0 ? "" : input == 1 ? throw new IOException() : (await w.Wait<Note>()).Text)))
        .Test(async test =>
        {
            foreach (var round in Enumerable.Range(0, 30).Chunk(10))
                await Task.WhenAll(round.SelectMany(i => (Task[])
                [
                    test.Actors.GetWorkflow<Script>($"{i}/ü").StartAsync(i % 3),
                    test.Actors.GetWorkflow<Nap>($"{i}/ü").StartAsync(1),
                ]));

            var all = await ListAsync(test, filter: null, limit);

            Assert.Equal(60, all.Select(one => (one.Kind, one.Id)).Distinct().Count());
            Assert.Equal(all.OrderByDescending(one => one.Info.StartedAt), all);
            Assert.InRange(all.Select(one => one.Info.StartedAt).Distinct().Count(), 3, 59);
            Assert.Equal(all.Where(one => one.Kind == Kind), await ListAsync(test, new() { Kind = Kind }, limit));
            Assert.Equal(
                all.Where(one => one.Info.Status == WorkflowStatus.Running),
                await ListAsync(test, new() { Status = WorkflowStatus.Running }, limit));
        });

    [Fact]
    public void Resuming_all_passes_each_paused_workflow_once_and_counts_those_that_pause_again()
    {
        var play = new Play((_, _) => throw new IOException());
        play.Test(async (test, _) =>
        {
            await Task.WhenAll(Enumerable.Range(1, 119).Select(i => test.Actors.GetWorkflow<Script>($"{i}").StartAsync(i)));
            play.Body = (_, input) => input % 4 == 0 ? throw new IOException() : Task.FromResult("");

            var first = await test.Workflows.ResumeAllAsync(Kind, limit: 10);
            var rest = await test.Workflows.ResumeAllAsync(after: first.Next!);

            Assert.Equal(10, first.Count + first.StillPaused);
            Assert.Equal((90, 30, null), (first.Count + rest.Count, first.StillPaused + rest.StillPaused, rest.Next));
        });
    }

    [Fact]
    public void Orders_to_the_parent_of_a_paused_child_point_to_that_child() => new Play((w, input) => input == 0
        ? w.Other("child").RunAsync(1)
        : w.Do("charge", then: () => throw new IOException(), retry: Once)).Test(async (test, flow) =>
    {
        const string Advice = "It waits for its child Script/child: if that is paused, resume, force or terminate the child.";
        Assert.Equal(Advice, (await test.Workflows.CancelAsync(Kind, "a")).Reason);
        await test.Workflows.ForceCancelAsync(Kind, "a").RefusedAsync(Advice);

        await test.Workflows.ForceCancelAsync(Kind, "child");

        await flow.GetResultAsync().RefusedAsync("was cancelled");
    });

    [Fact]
    public void A_wrong_kind_status_or_position_is_refused() => new Play((w, _) => w.Do("a")).Test(async (test, _) =>
    {
        var wrong = await Assert.ThrowsAsync<ActorDefinitionException>(() => test.Workflows.TerminateAsync("Shelf", "shelf"));
        Assert.Equal("This build has no workflows of the kind Shelf. It has Script.", wrong.Message);
        await Assert.ThrowsAsync<ArgumentException>(
            "filter", () => test.Workflows.ListAsync(new() { Status = (WorkflowStatus)9 }));
        await Assert.ThrowsAsync<ArgumentException>("after", () => test.Workflows.ListAsync(after: "a"));
        await Assert.ThrowsAsync<ActorRefusedException>(() => test.Workflows.CancelAsync(Kind, "other"));
        Assert.Null(await test.Workflows.FindAsync(Kind, "other"));
    });

    private static async Task<InspectedWorkflow> FindAsync(ActorTest test, string id = "a") =>
        (await test.Workflows.FindAsync(Kind, id))!;

    private static async Task<List<ListedWorkflow>> ListAsync(ActorTest test, WorkflowFilter? filter, int limit)
    {
        var all = new List<ListedWorkflow>();
        for (var after = ""; after is not null;)
        {
            (var workflows, after) = await test.Workflows.ListAsync(filter, after, limit);
            Assert.InRange(workflows.Count, after is null ? 1 : limit, limit);
            all.AddRange(workflows);
        }

        return all;
    }

    public sealed class Nap : Workflow<int>
    {
        protected override Task Run(int input) => Delay(TimeSpan.FromDays(input));
    }
}
