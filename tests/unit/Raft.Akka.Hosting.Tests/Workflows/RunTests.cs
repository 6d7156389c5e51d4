using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>Workflows that get to their end.</summary>
public sealed class RunTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void Each_step_and_call_takes_effect_once_although_the_method_is_replayed()
    {
        var play = new Play(
            async (w, _) => $"{await w.Do("a")} {await w.Shelf.Take(3)} {await w.Do("b")} {await w.Shelf.Count()}");
        play.Test(async (test, flow) =>
        {
            Assert.Equal("a 7 b 7", await flow.GetResultAsync());
            Assert.Equal(["a", "b"], play.Log);
            Assert.Equal(2, play.Keys.Distinct().Count());
            Assert.NotNull((await flow.GetStatusAsync())!.EndedAt);
        });
    }

    [Fact]
    public void A_workflow_needs_no_services() => Simulate.Actors(actors => actors.AddWorkflow<Doubler>())
        .Test(async test => Assert.Equal(6, await test.Actors.GetWorkflow<Doubler>("a").RunAsync(3)));

    [Fact]
    public void A_workflow_gets_to_its_end_through_failovers() => new Play(async (w, count) =>
        {
            for (var i = 0; i < count; i++) await w.Shelf.Take((await w.Do("x", seconds: 0.05, item: i)).Length);
            return $"{await w.Shelf.Count()}";
        })
        .Simulation.WithFailovers(new SeedRange(1, 2))
        .Test(async test => Assert.Equal("6", await test.Actors.GetWorkflow<Script>("a").RunAsync(4)));

    [Fact]
    public void A_repeated_start_is_the_same_run_and_one_with_another_input_is_refused()
    {
        var play = new Play((w, _) => w.Do("a"));
        play.Test(async (test, flow) =>
        {
            Assert.Equal("a", await flow.RunAsync(0));
            await flow.StartAsync(1).RefusedAsync("was started with another input");
            Assert.Equal(["a"], play.Log);
        });
    }

    [Fact]
    public void A_step_that_ends_between_repeated_starts_runs_once()
    {
        var play = new Play((w, _) => w.Do("charge"));
        play.Simulation.Test(async test =>
        {
            var flow = test.Actors.GetWorkflow<Script>("a");
            await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => flow.StartAsync(0)));
            Assert.Equal("charge", await flow.GetResultAsync());
            Assert.Single(play.Keys);
        });
    }

    [Fact]
    public void A_finished_workflow_expires_and_its_id_then_starts_a_run_with_other_keys()
    {
        var play = new Play((w, _) => w.Do("a"));
        play.Test(async (test, flow) =>
        {
            await test.AdvanceAsync(6 * Day);
            await flow.ReasonAsync(WorkflowStatus.Done);
            await test.AdvanceAsync(2 * Day);
            Assert.Null(await flow.GetStatusAsync());
            await flow.GetResultAsync().RefusedAsync("has expired");
            await flow.RunAsync(1);
            Assert.Equal(2, play.Keys.Distinct().Count());
        });
    }

    [Fact]
    public void A_failed_step_is_retried_with_the_same_key()
    {
        var failures = 3;
        var play = new Play((w, _) => w.Do("a", then: () => _ = failures-- > 0 ? throw new HttpRequestException("500") : 0));
        play.Test(async (test, flow) =>
        {
            Assert.Equal("a", await flow.GetResultAsync());
            Assert.Equal((4, 1), (play.Keys.Count, play.Keys.Distinct().Count()));
        });
    }

    [Fact]
    public void An_attempt_that_exceeds_its_time_is_cancelled_and_retried()
    {
        var tokens = new List<CancellationToken>();
        TimeProvider? time = null;
        var play = new Play((w, _) => w.Work(
            "slow",
            async token =>
            {
                tokens.Add(token);
                await Task.Delay(TimeSpan.FromSeconds(tokens.Count == 1 ? 600 : 100), time!, token);
                return "late";
            },
            TimeSpan.FromSeconds(200)));
        play.Simulation
            .Services(services => services.AddSingleton(all => new Stage(play, time = all.GetRequiredService<TimeProvider>())))
            .Test(async test =>
            {
                Assert.Equal("late", await test.Actors.GetWorkflow<Script>("a").RunAsync(0));
                Assert.Equal([true, false], tokens.Select(token => token.IsCancellationRequested));
            });
    }

    [Fact]
    public void A_step_can_use_the_injected_client()
    {
        IActorClient? injected = null;
        var play = new Play(async (w, _) =>
        {
            await w.Shelf.Take(1);
            return await w.Work(
                "list", async token => string.Concat(await injected!.ListAsync<IShelf>("", "", token).ToListAsync(token)));
        });
        play.Simulation
            .Services(services => services.AddSingleton(all =>
            {
                injected = all.GetRequiredService<IActorClient>();
                return new Stage(play, all.GetRequiredService<TimeProvider>());
            }))
            .Test(async test => Assert.Equal("shelf", await test.Actors.GetWorkflow<Script>("a").RunAsync(0)));
    }

    [Fact]
    public void A_failed_call_is_retried_until_its_actor_succeeds() => new Play(async (w, _) =>
    {
        await w.Shelf.Jam(true);
        return $"{await w.Shelf.Take(1)}";
    }).Test(async (test, flow) =>
    {
        await test.AdvanceAsync(TimeSpan.FromSeconds(10));
        await flow.ReasonAsync(WorkflowStatus.Running);
        await test.Actors.Get<IShelf>("shelf").Jam(false);
        Assert.Equal("9", await flow.GetResultAsync());
    });

    [Fact]
    public void An_id_stays_the_same_when_a_deploy_draws_another_before_it()
    {
        var (seen, isNewBuild) = (new List<Guid>(), false);
        new Play(async (w, _) =>
        {
            if (isNewBuild) w.NewGuid("trace");
            seen.Add(w.NewGuid("order"));
            await w.Sleep(3);
            return "";
        }).Test(async (test, flow) =>
        {
            isNewBuild = true;
            await test.AdvanceAsync(4 * Day);
            await flow.ReasonAsync(WorkflowStatus.Done);
            Assert.Equal((true, 1), (seen.Count > 1, seen.Distinct().Count()));
        });
    }

    [Fact]
    public void The_date_and_new_ids_are_the_same_in_each_replay()
    {
        var seen = new HashSet<string>();
        new Play(async (w, _) =>
        {
            var before = w.UtcNow;
            seen.Add($"{before:O} {w.NewGuid("first")}");
            await w.Sleep(3);
            seen.Add($"{w.UtcNow:O} {w.NewGuid("second")}");
            await w.Do("a");
            return $"{(w.UtcNow - before).Days}";
        }).Test(async (test, flow) =>
        {
            await test.AdvanceAsync(2.9 * Day);
            await flow.ReasonAsync(WorkflowStatus.Running);
            await test.AdvanceAsync(0.2 * Day);
            Assert.Equal(("3", 2), (await flow.GetResultAsync(), seen.Count));
        });
    }

    [Fact]
    public void Early_signals_are_kept_in_order_and_one_after_the_end_is_refused() => new Play(async (w, _) =>
    {
        await w.Sleep(1);
        return (await w.Wait<Note>()).Text + await w.Wait<int>() + (await w.Wait<Note>()).Text;
    }).Test(async (test, flow) =>
    {
        foreach (var signal in (object[])[7, new Note("x"), new Note("y")]) await flow.SignalAsync(signal);
        await test.AdvanceAsync(Day);
        Assert.Equal("x7y", await flow.GetResultAsync());
        await flow.SignalAsync(new Note("z")).RefusedAsync("is done, so it takes no signal");
        await test.Actors.GetWorkflow<Script>("b").SignalAsync(1).RefusedAsync("was not started");
    });

    [Fact]
    public void A_wait_that_has_timed_out_swallows_no_later_signal() =>
        new Play(async (w, _) => $"{await w.WaitFor(1) is null} {(await w.WaitFor(1))?.Text}").Test(async (test, flow) =>
        {
            await test.AdvanceAsync(1.5 * Day);
            await flow.SignalAsync(new Note("x"));
            Assert.Equal("True x", await flow.GetResultAsync());
        });

    [Fact]
    public void A_workflow_loops_beyond_its_history_and_keeps_unread_signals()
    {
        var play = new Play(async (w, round) =>
        {
            if (round == 3) return (await w.Wait<Note>()).Text;
            await w.Do("bill");
            await w.Sleep(1);
            return await w.Again(round + 1);
        });
        play.Test(async (test, flow) =>
        {
            await flow.SignalAsync(new Note("early"));
            await test.AdvanceAsync(4 * Day);
            Assert.Equal("early", await flow.RunAsync(0));
            Assert.Equal(3, play.Keys.Distinct().Count());
        });
    }

    [Fact]
    public void Unread_signals_keep_their_order_although_the_clock_was_set_back()
    {
        var history = new History(Guid.Empty);
        foreach (var date in (long[])[2, 1]) history.Add(new HistoryEntry(EntryKind.Signalled, date) { Name = nameof(Note) });

        Assert.Equal([2L, 1L], history.Unread.Select(signal => signal.At));
    }

    [Fact]
    public void A_fan_out_runs_a_hundred_steps_at_a_time()
    {
        var play = new Play(
            async (w, _) => $"{(await Task.WhenAll(Enumerable.Range(0, 250).Select(i => w.Do("x", 10, item: i)))).Length}");
        play.Test(async (test, flow) =>
        {
            Assert.Equal(100, play.Keys.Count);
            Assert.Equal("250", await flow.GetResultAsync());
            Assert.Equal((250, 250), (play.Log.Count, play.Keys.Distinct().Count()));
        });
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void A_slow_provider_gets_a_limited_number_of_steps_and_holds_up_no_others()
    {
        var play = new Play(async (w, count) => count == 0
            ? await w.Do("quick")
            : $"{(await Task.WhenAll(Enumerable.Range(0, count).Select(i => w.Do("slow", 20, item: i)))).Length}");
        play.Simulation.Test(async test =>
        {
            var slow = Enumerable.Range(0, 6).Select(i => test.Actors.GetWorkflow<Script>($"s{i}")).ToArray();
            foreach (var flow in slow) await flow.StartAsync(100);
            Assert.Equal("quick", await test.Actors.GetWorkflow<Script>("q").RunAsync(0));
            Assert.Equal((512 + 1, 1), (play.Keys.Count, play.Log.Count));
            foreach (var flow in slow) Assert.Equal("100", await flow.GetResultAsync());
        });
    }

    [Fact]
    public void A_parent_gets_the_results_and_the_refusals_of_its_children() => new Play(async (w, depth) =>
    {
        if (depth > 0) return depth == 3 ? throw new ActorRefusedException("Three.") : await w.Do($"{depth}");
        var both = await Task.WhenAll(w.Other("b").RunAsync(1), w.Other("c").RunAsync(2));
        var refused = await Assert.ThrowsAsync<ActorRefusedException>(() => w.Other("d").RunAsync(3));
        var taken = await Assert.ThrowsAsync<ActorRefusedException>(() => w.Other("b").RunAsync(1));
        return $"{string.Concat(both)} {refused.Message} {taken.Message}";
    }).Test(async (test, flow) =>
        Assert.Equal("12 Three. Script 'b' exists, and a child needs an id of its own.", await flow.GetResultAsync()));

    [Fact]
    public void An_actor_starts_and_signals_a_workflow_only_with_its_commit() =>
        new Play(async (w, input) => $"{input} {(await w.Wait<Note>()).Text}").Simulation.Test(async test =>
        {
            await test.Actors.Get<IStarter>("s").Begin("no", fails: true).RefusedAsync("No.");
            await test.Actors.Get<IStarter>("s").Begin("yes", fails: false);
            await test.SettleAsync();
            Assert.Null(await test.Actors.GetWorkflow<Script>("no").GetStatusAsync());
            Assert.Equal("1 from the actor", await test.Actors.GetWorkflow<Script>("yes").GetResultAsync());
        });

    [Fact]
    public void Calls_and_steps_have_the_request_context_of_the_start_whoever_signals() => new Play(async (w, _) =>
    {
        await w.Wait<Note>();
        return $"{await w.Shelf.Who()} {await w.Work("who", _ => Task.FromResult(RequestContext.Get("tenant")))}";
    }).Simulation.Test(async test =>
    {
        var flow = test.Actors.GetWorkflow<Script>("a");
        RequestContext.Set("tenant", "north");
        await flow.StartAsync(0);
        RequestContext.Set("tenant", "south");
        await flow.SignalAsync(new Note(""));
        Assert.Equal("Script north north", await flow.GetResultAsync());
    });

    [Fact]
    public void Filters_guard_what_callers_do_and_see_nothing_of_the_workflow_going_on()
    {
        var guard = new Guard();
        new Play(async (w, _) => await w.Do("a") + (await w.Wait<Note>()).Text).Simulation
            .Services(services => services.AddSingleton<IActorFilter>(guard))
            .Test(async test =>
            {
                var flow = test.Actors.GetWorkflow<Script>("a");
                await flow.StartAsync(0);
                await flow.SignalAsync(new Note("forged")).RefusedAsync("Not you.");
                await flow.CancelAsync().RefusedAsync("Not you.");
                await flow.SignalAsync(new Note("b"));
                await test.AdvanceAsync(Day);
                Assert.Equal("ab", await flow.GetResultAsync());
                Assert.Equal(["StartWorkflow", "SignalWorkflow", "CancelWorkflow", "SignalWorkflow", "ReadWorkflow"], guard.Seen);
            });
    }

    private sealed class Guard : IActorFilter
    {
        public List<string> Seen { get; } = [];

        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            Assert.Equal(typeof(Script), message.Actor);
            Seen.Add(message.Body.GetType().Name);
            return message.Body is CancelWorkflow or SignalWorkflow { Name: nameof(Note), Json: """{"Text":"forged"}""" }
                ? throw new ActorRefusedException("Not you.")
                : proceed();
        }
    }
}
