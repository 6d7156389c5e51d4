using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>Workflows that stop instead of guessing.</summary>
public sealed class PauseTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    public static TheoryData<string> Mistakes => [.. Bodies.Keys];

    private static Dictionary<string, Func<Script, Task>> Bodies => new()
    {
        ["awaits something that is not in its history"] = _ => new TaskCompletionSource().Task,
        ["within a step, which a replay skips"] = w => w.Work("a", _ => w.Shelf.Count()),
        ["uses a member of its workflow within a step"] = w => w.Work("a", _ => Task.FromResult(w.UtcNow)),
        ["returns without having awaited the step 'a'"] = w => Task.FromResult(w.Do("a")),
        ["has 600002 bytes, and a workflow can keep 500 KiB"] = w => w.Work("a", _ => Task.FromResult(new string('x', 600_000))),
        ["has more than 10000 steps"] = w => Task.WhenAll(Enumerable.Range(0, 10_001).Select(i => w.Do("a", item: i))),
        ["asks for the step 'a' twice in one run"] = w => Task.WhenAll(w.Do("a"), w.Do("a")),
        ["asks for the step 'a' for 'x' twice in one run"] = w => Task.WhenAll(w.Do("a", item: "x"), w.Do("a", item: "x")),
        ["asks for the id 'a' twice in one run"] = w => Task.FromResult((w.NewGuid("a"), w.NewGuid("a"))),
        ["an item that does not have 1 to 200 characters"] = w => w.Do("a", item: ""),
        ["returns a task without awaiting it"] = w => w.Work("a", _ => Task.FromResult(Task.CompletedTask)),
        ["which no signal is exactly"] = w => w.Wait<IDisposable>(),
        ["await RunAsync, which runs it as a child"] = w => w.Other("b").GetResultAsync(),
        ["a RetryPolicy that drops it"] = w => w.Do("a", retry: RetryPolicy.Never),
        ["leave it out, since each takes effect once"] = w => w.Shelf.WithIdempotencyKey(new("k")).Put(1),
        ["move outside work into a Step"] = w =>
        {
            var other = new Thread(() => Record.Exception(() => w.UtcNow));
            other.Start();
            other.Join();
            return Task.CompletedTask;
        },
    };

    [Theory, MemberData(nameof(Mistakes))]
    public void A_mistake_pauses_the_workflow_even_if_the_method_catches_everything(string why)
    {
        var play = new Play(async (w, _) =>
        {
            w.Undo(() => w.Do("undo"));
            await Record.ExceptionAsync(() => Bodies[why](w));
            return "";
        });
        play.Test(async (test, flow) =>
        {
            await flow.PausedAsync(why);
            Assert.Empty(play.Log);
        });
    }

    [Fact]
    public void Exhausted_retries_reach_neither_a_catch_nor_a_finally_and_a_resumption_tries_again()
    {
        var (isDown, ends) = (true, 0);
        var play = new Play(async (w, _) =>
        {
            try
            {
                return await w.Do(
                    "charge", then: () => _ = isDown ? throw new IOException("Down.") : 0, retry: new() { MaxAttempts = 3 });
            }
            finally
            {
                ends++;
            }
        });
        play.Test(async (test, flow) =>
        {
            await test.AdvanceAsync(Day);
            await flow.PausedAsync("Step 1, the step 'charge', has had its last attempt. IOException: Down.");
            Assert.Equal((3, 0), (play.Keys.Count, ends));
            isDown = false;
            await test.OrderAsync(WorkflowOrder.Resume);
            Assert.Equal("charge", await flow.GetResultAsync());
            Assert.Single(play.Keys.Distinct());
        });
    }

    [Fact]
    public void An_exception_pauses_without_an_undo_and_the_mended_method_goes_on_after_its_steps()
    {
        var isMended = false;
        var play = new Play(async (w, _) =>
        {
            var slow = w.Do("slow", seconds: 10);
            await w.Do("charge");
            w.Undo(() => w.Do("refund"));
            return isMended ? await w.Do("ship") + await slow : throw new FormatException("Oops.");
        });
        play.Test(async (test, flow) =>
        {
            await test.AdvanceAsync(Day);
            await flow.PausedAsync("The method of Script has thrown FormatException: Oops.");
            isMended = true;
            await test.OrderAsync(WorkflowOrder.Resume);
            Assert.Equal("shipslow", await flow.GetResultAsync());
            Assert.Equal(["charge", "slow", "ship"], play.Log);
        });
    }

    [Theory]
    [InlineData(2, "asks for the call of Take {\"Count\":2} to Shelf/shelf there")]
    [InlineData(0, "has ended there")]
    public void A_run_that_differs_from_its_history_sends_nothing_and_goes_on_with_the_former_build(int count, string why)
    {
        var taken = 1;
        var play = new Play(async (w, _) => taken == 0 ? "" : $"{await w.Shelf.Take(taken)} {(await w.WaitFor(1))?.Text}");
        play.Test(async (test, flow) =>
        {
            taken = count;
            await flow.SignalAsync(new Note("in time"));
            await flow.PausedAsync($"step 1 was the call of Take {{\"Count\":1}} to Shelf/shelf, and this build {why}");
            await test.AdvanceAsync(2 * Day);
            taken = 1;
            await test.OrderAsync(WorkflowOrder.Resume);
            Assert.Equal("9 in time", await flow.GetResultAsync());
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_exception_that_hides_behind_the_refusal_of_another_branch_pauses(bool catchesRefusal)
    {
        var play = new Play(async (w, input) =>
        {
            async Task BookAsync()
            {
                await w.Do("hotel", seconds: 1);
                throw new FormatException("Oops.");
            }

            w.Undo(() => w.Do("undo"));
            var both = Task.WhenAll(w.Do("flight", then: () => throw new ActorRefusedException("No.")), BookAsync());
            await (catchesRefusal ? Assert.ThrowsAsync<ActorRefusedException>(() => both) : both);
            return "";
        });
        play.Test(async (test, flow) =>
        {
            await test.AdvanceAsync(TimeSpan.FromSeconds(5));
            await flow.PausedAsync("A branch of Script has thrown FormatException: Oops.");
            Assert.Equal(["hotel"], play.Log);
        });
    }

    [Fact]
    public void A_loop_that_a_deploy_has_reordered_pays_nobody_twice()
    {
        string[] payees = ["bob", "ann"];
        var play = new Play(async (w, input) =>
        {
            foreach (var payee in payees) await Task.WhenAll(w.Do("pay", item: payee), w.Sleep(1));
            return "";
        });
        play.Test(async (test, flow) =>
        {
            payees = ["ann", "bob"];
            await test.AdvanceAsync(3 * Day);
            await flow.PausedAsync("was the step 'pay' for 'bob', and this build asks for the step 'pay' for 'ann'");
            Assert.Equal(["pay bob"], play.Log);
        });
    }

    [Fact]
    public void A_fan_out_that_a_deploy_has_reordered_gives_each_item_its_own_step()
    {
        string[] payees = ["bob", "ann"];
        var play = new Play(async (w, input) => string.Concat(await Task.WhenAll(payees.Select(
            payee => w.Do("pay", seconds: payee == "ann" ? 10 : 0, item: payee)))));
        play.Test(async (test, flow) =>
        {
            payees = ["cy", "ann", "bob"];
            await flow.GetResultAsync();
            Assert.Equal(["pay bob", "pay ann", "pay cy"], play.Log);
            Assert.Equal(3, play.Keys.Distinct().Count());
        });
    }

    [Theory]
    [InlineData("command")]
    [InlineData("result")]
    [InlineData("child")]
    [InlineData("second of all")]
    public void A_refusal_that_the_method_never_sees_pauses_it_at_its_end(string refused) => new Play(async (w, input) =>
    {
        if (input == 1) throw new ActorRefusedException("It is shut.");
        await w.Shelf.Jam(refused is "command" or "second of all");
        var task = refused switch
        {
            "command" => w.Shelf.Put(1),
            "result" => w.Do("a", then: () => throw new ActorRefusedException("It is shut.")),
            "child" => w.Other("b").RunAsync(1),
            _ => Record.ExceptionAsync(() => Task.WhenAll(w.Shelf.Put(1), w.Shelf.Put(2))),
        };
        return await w.Do("slow", seconds: 1);
    }).Test(async (test, flow) =>
    {
        await test.AdvanceAsync(TimeSpan.FromSeconds(5));
        await flow.PausedAsync("returns although nothing has caught the refusal \"It is shut.\"");
    });

    [Fact]
    public void A_refusal_that_an_undo_action_never_sees_pauses_the_workflow() => new Play(async (w, input) =>
    {
        await w.Shelf.Jam(true);
        w.Undo(() => ((Task[])[w.Shelf.Put(1), w.Do("slow", seconds: 1)])[1]);
        throw new ActorRefusedException("No.");
    }).Test(async (test, flow) =>
    {
        await test.AdvanceAsync(TimeSpan.FromSeconds(5));
        await flow.PausedAsync("ends its undo actions although nothing has caught the refusal \"It is shut.\"");
    });

    [Fact]
    public void Refusals_that_each_branch_catches_do_not_pause() => new Play(async (w, input) =>
    {
        async Task<int> TakeAsync(int count)
        {
            try
            {
                return await w.Shelf.Take(count);
            }
            catch (ActorRefusedException)
            {
                return 0;
            }
        }

        return $"{(await Task.WhenAll(TakeAsync(20), TakeAsync(1), TakeAsync(30))).Sum()}";
    }).Test(async (test, flow) => Assert.Equal("9", await flow.GetResultAsync()));

    [Fact]
    public void An_exception_that_the_method_catches_does_not_pause() => new Play(async (w, input) =>
    {
        async Task<string> ParseAsync() => $"{int.Parse(await w.Do("x"), provider: null)}";
        try
        {
            return await ParseAsync();
        }
        catch (FormatException)
        {
            return await w.Do("fallback");
        }
    }).Test(async (test, flow) => Assert.Equal("fallback", await flow.GetResultAsync()));

    [Fact]
    public void A_loop_that_swallows_its_cancellation_pauses() => new Play(async (w, input) =>
    {
        while (true) await Record.ExceptionAsync(() => w.Sleep(1));
    }).Test(async (test, flow) =>
    {
        await flow.CancelAsync();
        await flow.PausedAsync("keeps asking for steps although it is cancelled");
    });

    [Fact]
    public void A_renamed_step_differs_and_no_force_gives_it_up()
    {
        var name = "charge";
        var play = new Play(async (w, input) =>
        {
            await w.Do(name);
            w.Undo(() => w.Do("refund"));
            return await w.Do($"ship {await w.Wait<int>()}");
        });
        play.Test(async (test, flow) =>
        {
            name = "pay";
            await flow.SignalAsync(1);
            await flow.PausedAsync("step 1 was the step 'charge', and this build asks for the step 'pay'");
            await test.OrderAsync(WorkflowOrder.ForceCancel).RefusedAsync("nothing was changed");
            name = "charge";
            await test.OrderAsync(WorkflowOrder.Resume);
            Assert.Equal("ship 1", await flow.GetResultAsync());
        });
    }

    [Fact]
    public void A_signal_whose_class_the_build_lacks_is_not_taken() => new Play(async (w, _) => $"{await w.WaitFor(1)}")
        .Test(async (test, flow) =>
        {
            var signal = new SignalWorkflow("NoteOfOld", WorkflowValues.Of(owner: null).WriteSignal(new Note("x")));
            var failure = await Assert.ThrowsAsync<ActorFailedException>(
                () => test.Actors.TellAsync<ActorOf<Script>>("a", signal, key: null, default));
            Assert.Contains("takes no signal NoteOfOld", failure.Message, StringComparison.Ordinal);
        });

    [Fact]
    public void A_signal_that_comes_too_late_for_a_paused_wait_does_not_count()
    {
        var isBroken = false;
        var play = new Play(async (w, _) => isBroken ? throw new FormatException() : $"{await w.WaitFor(1) is null}");
        play.Test(async (test, flow) =>
        {
            isBroken = true;
            await test.AdvanceAsync(2 * Day);
            await flow.SignalAsync(new Note("late"));
            isBroken = false;
            await test.OrderAsync(WorkflowOrder.Resume);
            Assert.Equal("True", await flow.GetResultAsync());
        });
    }

    [Fact]
    public void A_result_that_this_build_would_misread_pauses_the_workflow()
    {
        var play = new Play(async (w, _) => (await w.Work("a", _ => Task.FromResult(new Note("x")))).Text + await w.Wait<int>());
        play.Test(async (test, flow) =>
        {
            play.Body = async (w, _) => (await w.Work("a", _ => Task.FromResult(new Renamed("x")))).Words + await w.Wait<int>();
            await flow.SignalAsync(1);
            await flow.PausedAsync("This build would misread the result of the step 'a'");
        });
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public void A_history_that_outgrows_its_limit_pauses_that_workflow_alone() => new Play(async (w, count) =>
    {
        await Task.WhenAll(
            Enumerable.Range(0, count).Select(i => w.Work($"{i}", _ => Task.FromResult(new string('x', 500_000)))));
        return await w.Do("end");
    }).Simulation.Test(async test =>
    {
        await test.Actors.GetWorkflow<Script>("a").StartAsync(26);
        await test.AdvanceAsync(TimeSpan.FromSeconds(5));
        await test.Actors.GetWorkflow<Script>("a").PausedAsync("has grown beyond 16 MiB");
        Assert.Equal("end", await test.Actors.GetWorkflow<Script>("b").RunAsync(0));
    });

    public sealed record Renamed(string Words);
}
