using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>What the test host does for workflows.</summary>
public sealed class SimulatedTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_test_replays_the_method_for_each_command_unless_that_is_switched_off(bool evicts)
    {
        var runs = 0;
        var simulation = new Play(async (w, _) => $"{++runs}{await w.Do("a")}{await w.Do("b")}{await w.Do("c")}").Simulation;
        if (!evicts) simulation.WithWorkflows(settings => settings with { Evicts = false });

        simulation.Test(async test =>
            Assert.Equal(evicts ? "4abc" : "1abc", await test.Actors.GetWorkflow<Script>("a").RunAsync(0)));
    }

    [Fact]
    public void A_fake_gets_the_id_and_the_key_and_may_fail_answer_or_refuse()
    {
        var (play, seen) = (new Play(async (w, _) => await w.Do("charge") + await w.Do("ship")), new List<(string, string)>());
        play.Simulation
            .FakeStep<Script>("charge", (id, key) =>
            {
                seen.Add((id, key));
                if (id == "poor") throw new ActorRefusedException("Declined.");
                return seen.Count == 1 ? throw new IOException() : id;
            })
            .Test(async test =>
            {
                Assert.Equal("richship", await test.Actors.GetWorkflow<Script>("rich").RunAsync(0));
                await test.Actors.GetWorkflow<Script>("poor").RunAsync(0).RefusedAsync("Declined.");
            });

        Assert.Equal(["rich", "rich", "poor"], seen.Select(one => one.Item1));
        Assert.Equal(2, seen.Distinct().Count());
        Assert.Equal(["ship"], play.Log);
    }

    [Fact]
    public void A_fake_that_no_step_has_used_fails_the_test() => Assert.Equal(
        "No step of Script has used the fake 'chrage'; the steps that ran: 'charge'.",
        Assert.Throws<ScenarioException>(() => new Play((w, _) => w.Do("charge")).Simulation
            .FakeStep<Script>("chrage", (_, _) => "")
            .Test(test => test.Actors.GetWorkflow<Script>("a").RunAsync(0))).Message);

    [Fact]
    public void A_fake_of_a_class_that_was_not_added_is_refused() => Assert.Throws<ArgumentException>(
        () => Simulate.Actors(actors => actors.Add<Shelf>()).FakeStep<Script>("a", (_, _) => ""));

    [Theory]
    [InlineData(false, "Its fake returns Int32, and not String.")]
    [InlineData(true, "Its fake returns a task")]
    public void A_pause_is_among_the_failures_with_its_reason(bool isTask, string why) => new Play((w, _) => w.Do("charge"))
        .Simulation.FakeStep<Script>("charge", (_, _) => isTask ? Task.FromResult("") : 1).WithFailovers(new SeedRange(1, 2))
        .Test(async test =>
        {
            await test.Actors.GetWorkflow<Script>("a").StartAsync(0);
            await test.SettleAsync();

            Assert.StartsWith("Script/a is paused. Step 1", Assert.Single(test.Failures).Message, StringComparison.Ordinal);
            Assert.Contains(why, test.Failures[0].Message, StringComparison.Ordinal);
        });

    [Fact]
    public void A_test_that_waits_for_a_paused_workflow_is_told_why_it_is_paused() => Assert.Matches(
        "^The test has waited 3 virtual hours, and Script/a is paused. .*InvalidOperationException: A bug.$",
        Assert.Throws<ScenarioException>(() => new Play((_, _) => throw new InvalidOperationException("A bug.")).Simulation
            .Test(test => test.Actors.GetWorkflow<Script>("a").RunAsync(0))).Message);

    [Fact]
    public void A_test_that_waits_for_a_workflow_without_sending_its_signal_is_told_so() => Assert.Contains(
        "a workflow that needs a signal or AdvanceAsync",
        Assert.Throws<ScenarioException>(() => new Play(async (w, _) => (await w.Wait<Note>()).Text).Simulation
            .Test(test => test.Actors.GetWorkflow<Script>("a").RunAsync(0))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_test_that_waits_for_a_sleeping_workflow_is_told_to_advance_the_time() => Assert.Contains(
        "Script/a waits for a later date: let that time pass with AdvanceAsync",
        Assert.Throws<ScenarioException>(() => new Play(async (w, _) => $"{await w.WaitFor(1)}").Simulation
            .Test(test => test.Actors.GetWorkflow<Script>("a").RunAsync(0))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Settling_waits_for_a_long_chain_of_steps_but_not_for_one_that_sleeps()
    {
        var play = new Play(async (w, _) =>
        {
            for (var i = 0; i < 40; i++) await w.Do($"{await w.Shelf.Take(0)}", seconds: 0.02, item: i);
            return await w.Do("slow", seconds: 20);
        });
        play.Simulation.Test(async test =>
        {
            await test.Actors.GetWorkflow<Script>("a").StartAsync(0);
            await test.SettleAsync();
            Assert.Equal((40, 41), (play.Log.Count, play.Keys.Count));

            await test.AdvanceAsync(TimeSpan.FromSeconds(20));
            await test.Actors.GetWorkflow<Script>("a").ReasonAsync(WorkflowStatus.Done);
        });
    }

    [Fact]
    public void A_monthly_loop_runs_once_in_each_virtual_month()
    {
        var play = new Play(async (w, month) =>
        {
            await w.Do($"bill {month}");
            await w.Sleep(30);
            return await w.Again(month + 1);
        });
        play.Simulation.Test(async test =>
        {
            await test.Actors.GetWorkflow<Script>("a").StartAsync(1);
            await test.AdvanceAsync(TimeSpan.FromDays(61));
        });

        Assert.Equal(["bill 1", "bill 2", "bill 3"], play.Log);
    }

    [Fact]
    public void Settling_under_failovers_waits_for_the_attempts_that_they_have_interrupted() => Orders()
        .With(options => options with { Groups = 2 }).WithFailovers(new SeedRange(1, 4)).Test(async test =>
        {
            for (var i = 1; i <= 4; i++)
            {
                var order = test.Actors.GetWorkflow<Purchase>($"{i}");
                await order.StartAsync(1);
                await order.SignalAsync(new Note(i % 2 == 0 ? "yes" : "no"));
                await test.SettleAsync();

                Assert.Equal(i % 2 == 0 ? WorkflowStatus.Done : WorkflowStatus.Undone, (await order.GetStatusAsync())!.Status);
            }

            Assert.Equal(8, await test.Actors.Get<IShelf>("shelf").Count());
            Assert.Empty(test.Failures);
        });

    [Fact]
    public void Random_calls_start_signal_and_cancel_workflows()
    {
        var statuses = new HashSet<WorkflowStatus>();
        Assert.Empty(RandomOrders().AtTheEnd(states =>
        {
            var all = states.OfWorkflow<Purchase>().Values;
            lock (statuses) statuses.UnionWith(all.Select(one => one.Status));
            var holding = all.Count(one => one.Status is WorkflowStatus.Done or WorkflowStatus.Running);
            return states.Of<Shelf, ShelfState>()["shelf"].Count + holding == 10 ? null : "stock is lost";
        }).Run(new SeedRange(1, 2)));

        Assert.Superset(new HashSet<WorkflowStatus> { WorkflowStatus.Done, WorkflowStatus.Undone }, statuses);
    }

    [Fact]
    public void A_pause_fails_a_seed_of_random_calls_and_an_unused_fake_is_named() => Assert.Collection(
        RandomOrders().FakeStep<Purchase>("charge", (_, _) => 1).FakeStep<Purchase>("post", (_, _) => null)
            .Run(new SeedRange(1, 1)),
        seed => Assert.Contains("is paused. Step", seed, StringComparison.Ordinal),
        fake => Assert.Contains("the fake 'post'", fake, StringComparison.Ordinal));

    [Fact]
    public void A_random_call_can_only_be_one_message()
    {
        Assert.Throws<ArgumentException>(() => ActorCall.ToWorkflow<Purchase>("a", order => order.RunAsync(1)));
        Assert.Throws<ArgumentException>(() => ActorCall.ToWorkflow<Purchase>("a", _ => { }));
    }

    private static ActorSimulation Orders() => Simulate.Actors(actors => actors.AddWorkflow<Purchase>().Add<Shelf>());

    private static ActorSimulation RandomOrders() => Orders()
        .With(options => options with { Nodes = 3, Groups = 2, Duration = TimeSpan.FromSeconds(5) })
        .Calls(random => ActorCall.ToWorkflow<Purchase>($"{random.Next(10)}", order => _ = random.Next(8) switch
        {
            < 4 => order.StartAsync(1),
            4 => order.CancelAsync(),
            var answer => order.SignalAsync(new Note(answer == 5 ? "no" : "yes")),
        }));

    private sealed class Purchase(TimeProvider time) : Workflow<int, string>
    {
        protected override async Task<string> Run(int count)
        {
            var shelf = Get<IShelf>("shelf");
            await shelf.Take(count);
            Undo(() => shelf.Put(count));
            if ((await Receive<Note>()).Text != "yes") throw new ActorRefusedException("It was not approved.");
            return await Step("charge", async (key, token) =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), time, token);
                return key;
            });
        }
    }
}
