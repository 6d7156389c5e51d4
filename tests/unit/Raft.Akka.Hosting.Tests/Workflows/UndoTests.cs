using Raft.ReplicatedActors.Workflows;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>Workflows that are refused or cancelled.</summary>
public sealed class UndoTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void A_workflow_that_undoes_its_work_takes_only_a_signal_for_which_it_waits() => new Play((w, _) =>
    {
        w.Undo(w.Wait<Note>);
        w.Undo(() => w.Do("a", seconds: 10));
        throw new ActorRefusedException("Too late.");
    }).Test(async (test, flow) =>
    {
        await flow.SignalAsync(new Note("late")).RefusedAsync("is undoing its work, and does not wait for Note");
        await test.AdvanceAsync(TimeSpan.FromSeconds(20));

        await flow.SignalAsync(new Note("awaited"));

        await flow.GetResultAsync().RefusedAsync("Too late.");
    });

    [Fact]
    public void A_cancelled_workflow_says_for_which_step_it_waits() => new Play((w, _) => w.Do("a", seconds: 20))
        .Test(async (_, flow) =>
        {
            await flow.CancelAsync();

            Assert.Equal(
                "It is cancelled, and waits for the outcome of step 1, the step 'a'.",
                await flow.ReasonAsync(WorkflowStatus.Running));
        });

    [Fact]
    public void A_refusal_runs_the_undo_actions_in_reverse_and_reaches_the_caller()
    {
        var play = new Play(async (w, _) =>
        {
            await w.Shelf.Take(4);
            w.Undo(async () => await w.Do($"put {await Put(w, 4)}"));
            await w.Do("charge");
            w.Undo(() => w.Do("refund"));
            return $"{await w.Shelf.Take(7)}";
        });
        play.Test(async (test, flow) =>
        {
            await flow.GetResultAsync().RefusedAsync("Too few are left.");
            Assert.Equal("Too few are left.", await flow.ReasonAsync(WorkflowStatus.Undone));
            Assert.Equal(["charge", "refund", "put 10"], play.Log);
        });
    }

    [Fact]
    public void A_branch_that_succeeds_after_another_was_refused_is_undone_too_and_begins_nothing_more()
    {
        var play = new Play(async (w, _) =>
        {
            async Task BookAsync()
            {
                await w.Do("hotel", seconds: 10);
                w.Undo(() => w.Do("cancel hotel"));
                await w.Do("breakfast");
            }

            var (hotel, flight) = (BookAsync(), w.Do("flight", then: () => throw new ActorRefusedException("Sold out.")));
            await flight;
            await hotel;
            return "";
        });
        play.Test(async (test, flow) =>
        {
            await flow.ReasonAsync(WorkflowStatus.Undoing);
            await flow.GetResultAsync().RefusedAsync("Sold out.");
            Assert.Equal(["hotel", "cancel hotel"], play.Log);
        });
    }

    [Fact]
    public void A_cancellation_lets_the_step_under_way_end_and_is_thrown_in_place_of_the_next()
    {
        var play = new Play(async (w, _) =>
        {
            await w.Do("charge", seconds: 10);
            w.Undo(() => w.Do("refund", seconds: 10));
            return await w.Do("ship");
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            await flow.GetResultAsync().RefusedAsync("was cancelled");
            await flow.CancelAsync();
            Assert.Equal(["charge", "refund"], play.Log);
        });
    }

    [Fact]
    public void A_cancellation_ends_a_wait_but_not_those_of_undo_actions()
    {
        var play = new Play(async (w, input) =>
        {
            w.Undo(async () =>
            {
                await w.Sleep(1);
                await w.Do("undone");
            });
            await Task.WhenAll(w.Sleep(100), w.Wait<Note>());
            return "";
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            await flow.CancelAsync();
            await flow.ReasonAsync(WorkflowStatus.Undoing);
            await test.AdvanceAsync(TimeSpan.FromDays(1.1));
            await flow.ReasonAsync(WorkflowStatus.Undone);
            Assert.Equal(["undone"], play.Log);
        });
    }

    [Fact]
    public void A_first_cancellation_does_not_reach_an_undo_that_has_begun()
    {
        var play = new Play(async (w, input) =>
        {
            w.Undo(async () => await w.Do((await w.Wait<Note>()).Text));
            throw new ActorRefusedException("No.");
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            await flow.SignalAsync(new Note("undone"));
            await flow.GetResultAsync().RefusedAsync("No.");
            Assert.Equal(["undone"], play.Log);
        });
    }

    [Fact]
    public void A_method_that_swallows_the_cancellation_of_a_step_is_undone_all_the_same()
    {
        var play = new Play(async (w, input) =>
        {
            await w.Do("charge", seconds: 10);
            w.Undo(() => w.Do("refund"));
            await Record.ExceptionAsync(() => w.Do("ship"));
            return "";
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            await flow.GetResultAsync().RefusedAsync("was cancelled");
            Assert.Equal(["charge", "refund"], play.Log);
        });
    }

    [Fact]
    public void A_workflow_that_is_cancelled_during_its_last_step_is_done() =>
        new Play((w, _) => w.Do("last", seconds: 10)).Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            Assert.Equal("last", await flow.GetResultAsync());
            await flow.CancelAsync().RefusedAsync("is done, so it can't be cancelled");
        });

    [Fact]
    public void A_cancellation_that_comes_after_the_last_step_of_a_run_ends_the_next_run()
    {
        var isMended = false;
        var play = new Play(async (w, round) =>
        {
            await w.Do($"bill {round}");
            return round > 0 ? "" : isMended ? await w.Again(1) : throw new FormatException();
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            isMended = true;
            await test.OrderAsync(WorkflowOrder.Resume);
            await flow.GetResultAsync().RefusedAsync("was cancelled");
            Assert.Equal(["bill 0"], play.Log);
        });
    }

    [Fact]
    public void A_child_is_cancelled_with_its_parent_which_undoes_its_own_work_after_it()
    {
        var play = new Play(async (w, depth) =>
        {
            w.Undo(() => w.Do($"undo {depth}"));
            if (depth < 2) return await w.Other($"child {depth}").RunAsync(depth + 1);
            return (await w.Wait<Note>()).Text;
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            await flow.GetResultAsync().RefusedAsync("was cancelled");
            Assert.Equal(["undo 2", "undo 1", "undo 0"], play.Log);
        });
    }

    [Fact]
    public void A_refused_undo_pauses_and_is_sent_again_when_it_is_resumed() => new Play(async (w, _) =>
    {
        await w.Shelf.Take(4);
        w.Undo(() => w.Shelf.Put(4));
        await w.Shelf.Jam(true);
        throw new ActorRefusedException("No.");
    }).Test(async (test, flow) =>
    {
        await flow.PausedAsync("the undo action does not catch that: It is shut.");
        await test.Actors.Get<IShelf>("shelf").Jam(false);
        await test.OrderAsync(WorkflowOrder.Resume);
        await flow.ReasonAsync(WorkflowStatus.Undone);
        Assert.Equal(10, await test.Actors.Get<IShelf>("shelf").Count());
    });

    [Fact]
    public void A_step_whose_outcome_is_unknown_is_taken_as_not_done_only_by_force()
    {
        var play = new Play(async (w, input) =>
        {
            w.Undo(() => w.Do("release"));
            return await w.Do("charge", then: () => throw new HttpRequestException("500"), retry: new() { MaxAttempts = 1 });
        });
        play.Test(async (test, flow) =>
        {
            await flow.CancelAsync();
            await test.AdvanceAsync(Minute);
            await flow.PausedAsync("500");
            Assert.Empty(play.Log);
            await test.OrderAsync(WorkflowOrder.ForceCancel);
            Assert.Contains("may not be undone", await flow.ReasonAsync(WorkflowStatus.Undone), StringComparison.Ordinal);
            Assert.Equal(["release"], play.Log);
        });
    }

    [Fact]
    public void A_failed_step_that_the_method_never_awaits_does_not_let_it_be_done_by_force() => new Play((w, input) =>
    {
        _ = w.Do("charge", then: () => throw new IOException(), retry: new() { MaxAttempts = 1 });
        return w.Do("ship", seconds: 10);
    }).Test(async (test, flow) =>
    {
        await test.OrderAsync(WorkflowOrder.ForceCancel);
        await flow.GetResultAsync().RefusedAsync("may not be undone");
    });

    [Fact]
    public void A_fan_out_with_several_refusals_and_without_undo_actions_needs_no_operator() => new Play(
            async (w, _) => $"{await Task.WhenAll(w.Shelf.Take(20), w.Shelf.Take(1), w.Shelf.Take(30))}")
        .Test((_, flow) => flow.GetResultAsync().RefusedAsync("Too few are left."));

    [Fact]
    public void A_forced_cancellation_says_that_it_has_skipped_an_undo_action()
    {
        var play = new Play((w, input) =>
        {
            w.Undo(() => w.Do("first"));
            w.Undo(() => throw new InvalidOperationException("Broken."));
            throw new ActorRefusedException("No.");
        });
        play.Test(async (test, flow) =>
        {
            await flow.PausedAsync("An undo action of Script has thrown InvalidOperationException: Broken.");
            await test.OrderAsync(WorkflowOrder.ForceCancel);
            Assert.EndsWith("may not be undone. No.", await flow.ReasonAsync(WorkflowStatus.Undone), StringComparison.Ordinal);
            Assert.Equal(["first"], play.Log);
        });
    }

    [Fact]
    public void A_terminated_workflow_cancels_its_step_and_undoes_nothing()
    {
        var play = new Play((w, input) =>
        {
            w.Undo(() => w.Do("undo"));
            return w.Do("slow", seconds: 20);
        });
        play.Test(async (test, flow) =>
        {
            await test.OrderAsync(WorkflowOrder.Terminate);
            await test.AdvanceAsync(Minute);
            await Assert.ThrowsAsync<ActorFailedException>(() => flow.GetResultAsync());
            Assert.Empty(play.Log);
        });
    }

    private static async Task<int> Put(Script w, int count)
    {
        await w.Shelf.Put(count);
        return await w.Shelf.Count();
    }
}
