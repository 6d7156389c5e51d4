using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>What operators see of the commands that are running.</summary>
public sealed class RunningCommandTests : WorkerTests
{
    public RunningCommandTests() => Now(Get("first").AskAsync(new Add(0)));

    [Fact]
    public async Task A_victim_leads_to_the_command_that_holds_it_up_and_counts_the_calls_behind_it()
    {
        Relay("ann", "bob", "cat");
        for (var i = 0; i < 20; i++) _ = Get("ann").AskAsync(new Add(1));
        Pass(TimeSpan.FromSeconds(25));

        var ann = (await Bank.Inspector.FindAsync("Worker", "ann")).Running!;

        Assert.Equal((TimeSpan.FromSeconds(25), true), (ann.Age, ann.IsSlow));
        Assert.Equal(
            ["ann Work Call bob 20", "bob Work Call cat 0", "cat Work Code  0"], ann.Chain.Prepend(ann).Select(Describe));
        OpenGate();
        Assert.Equal(0, (await RunningAsync()).Count);
    }

    [Theory]
    [InlineData(30, 9.9, false)]
    [InlineData(300, 10, true)]
    [InlineData(3, 1, true)]
    public async Task A_command_is_slow_after_ten_seconds_or_a_third_of_its_limit(int limit, double age, bool isSlow)
    {
        using var bank = Scripts.NewBank(options => options.HandlerTimeout = TimeSpan.FromSeconds(limit));
        _ = bank.Actors.Get<Worker>("ann").AskAsync(new Work(Script(WaitAsync)));
        bank.Now += TimeSpan.FromSeconds(age);

        Assert.Equal(isSlow, Assert.Single((await bank.Inspector.GetRunningAsync()).Oldest).IsSlow);
    }

    [Fact]
    public async Task Only_the_oldest_are_listed_but_their_chains_also_lead_through_younger_ones()
    {
        var goesOn = new TaskCompletionSource();
        _ = WorkAsync("ann", async (_, context) =>
        {
            await goesOn.Task;
            return await context.Get<Worker>("bob").AskAsync(new Work(ScriptCalling("cat")));
        });
        Pass(TimeSpan.FromSeconds(1));
        for (var i = 0; i < 60; i++) Relay($"other {i}");
        Pass(TimeSpan.FromSeconds(1));
        goesOn.SetResult();
        Node.Run();

        var running = await RunningAsync();

        Assert.Equal((63, 50, "ann"), (running.Count, running.Oldest.Count, running.Oldest[0].Actor.Name));
        Assert.Equal(["bob", "cat"], running.Oldest[0].Chain.Select(one => one.Actor.Name));
    }

    [Fact]
    public async Task A_command_that_waits_for_a_lock_leads_to_the_transaction_that_has_it()
    {
        _ = Get("k/a").AskAsync(new WorkTogether(Script(async (state, context) =>
        {
            await context.Get<Worker>("k/b").AskAsync(new Add(1));
            return await WaitAsync(state, context);
        })));
        Pass(TimeSpan.FromSeconds(1));
        _ = Get("k/b").AskAsync(new Add(1));
        Pass(TimeSpan.FromSeconds(1));
        _ = Get("k/c").AskAsync(new WorkTogether(Script(async (_, context) =>
            $"{await context.Get<Worker>("k/a").AskAsync(new Add(1))}")));

        var running = (await RunningAsync()).Oldest;

        Assert.Equal(
            ["k/a WorkTogether Code  1", "k/b Add Lock k/a 0", "k/c WorkTogether Lock k/a 0"], running.Select(Describe));
        Assert.Equal(TimeSpan.FromSeconds(1), running[1].Age);
        Assert.All(running.Skip(1), one => Assert.Equal("k/a", Assert.Single(one.Chain).Actor.Name));
    }

    [Fact]
    public async Task A_command_that_awaits_a_query_does_not_blame_the_command_of_that_actor()
    {
        Relay("bob");
        _ = WorkAsync("ann", (_, context) => context.Get<Worker>("bob").AskAsync(new Look(Script(WaitAsync))));

        var ann = (await Bank.Inspector.FindAsync("Worker", "ann")).Running!;

        Assert.Equal(("ann Work Query bob 0", 0), (Describe(ann), ann.Chain.Count));
    }

    [Fact]
    public async Task A_command_that_has_not_begun_says_whether_it_lacks_a_commit_or_a_thread()
    {
        Node.HoldsCommits = true;
        _ = Get("ann").AskAsync(new Add(1));
        Relay("ann");
        Node.HoldsHandlers = true;
        Relay("bob");

        Assert.Equal(["ann Work Commit  0", "bob Work Thread  0"], (await RunningAsync()).Oldest.Select(Describe));
    }

    [Fact]
    public async Task A_command_that_waits_for_memory_says_so()
    {
        var heap = new HeapBudget(24 << 20);
        using var bank = Scripts.NewBank(heap: heap);
        await bank.Actors.Get<Worker>("ann").TellAsync(new Fill(400_000));
        heap.Add(HeapHolder.Handlers, heap.Max);
        _ = bank.Actors.Get<Worker>("ann").AskAsync(new Add(1));

        Assert.Equal("ann Add Memory  0", Describe(Assert.Single((await bank.Inspector.GetRunningAsync()).Oldest)));
    }

    [Fact]
    public async Task Older_harmless_commands_do_not_hide_one_with_a_queue_nor_its_cause()
    {
        for (var i = 0; i < 70; i++) Relay($"harmless {i}");
        Pass(TimeSpan.FromSeconds(1));
        Relay("hot", "culprit");
        for (var i = 0; i < 20; i++) _ = Get("hot").AskAsync(new Add(1));
        Pass(TimeSpan.FromSeconds(10));

        var running = await RunningAsync();

        Assert.Equal((51, 72), (running.Oldest.Count, running.SlowCount));
        var hot = running.Oldest[^1];
        Assert.Equal(["hot Work Call culprit 20", "culprit Work Code  0"], hot.Chain.Prepend(hot).Select(Describe));
    }

    [Fact]
    public async Task A_group_without_a_leader_is_unknown_and_not_idle()
    {
        Relay("ann");
        Node.StepDown();

        Assert.Equal(["accounts-0"], (await RunningAsync()).SilentGroups);
        Assert.Equal(["accounts-0"], (await Bank.Inspector.GetMethodsAsync()).SilentGroups);
        Assert.False((await Bank.Inspector.FindAsync("Worker", "first")).HasLeaderAnswered);
    }

    [Fact]
    public async Task Of_two_leaders_the_newer_counts_and_a_cycle_ends_before_it_closes()
    {
        static ProcessActivity Leading(int group, long term, string name, string awaited) => new()
        {
            Groups = { new LedGroup { Number = group, Term = term, Running = 1 } },
            Running = { new RunningInGroup { Group = group, Key = $"K/{name}", Awaited = { $"K/{awaited}" } } },
        };
        ProcessActivity?[] answers = [Leading(0, 1, "old", "b"), Leading(0, 2, "a", "b"), Leading(1, 1, "b", "a"), null];
        var inspector = new ActivityInspector(
            ["g-0", "g-1", "g-2"], Routers.Of([Bank, Bank, Bank]), (_, _) => answers.Select(Task.FromResult));

        var running = await inspector.GetRunningAsync(CancellationToken.None);

        Assert.Equal(["a b", "b a"], running.Oldest.Select(one => $"{one.Actor.Name} {Assert.Single(one.Chain).Actor.Name}"));
        Assert.Equal(["g-2"], running.SilentGroups);
    }

    [Fact]
    public async Task The_answer_of_a_process_has_a_limit_in_bytes_and_keeps_the_actor_that_was_asked_for()
    {
        for (var i = 0; i < 500; i++) Relay($"{i}".PadRight(250, 'x'));
        Relay("ann");

        var answer = await Bank.ReportAsync(new ActivityQuestion { Oldest = 1000, Actors = { "Worker/ann" } });

        Assert.InRange(answer!.CalculateSize(), ActivityReporter.MaxBytes - 1000, ActivityReporter.MaxBytes);
        Assert.Equal(("Worker/ann", 501), (answer.Running[0].Key, answer.Groups[0].Running));
    }

    private static string Describe(RunningCommand one) =>
        $"{one.Actor.Name} {one.Method} {one.Awaits} {string.Join(',', one.Awaited.Select(actor => actor.Name))} {one.Behind}";

    private Task<RunningCommands> RunningAsync() => Bank.Inspector.GetRunningAsync();

    /// <summary>Has each worker await the next, and the last one the gate.</summary>
    private void Relay(params string[] names) => _ = Get(names[0]).AskAsync(new Work(ScriptCalling(names[1..])));

    private string ScriptCalling(params string[] names) => names is [var next, .. var rest]
        ? Script((_, context) => context.Get<Worker>(next).AskAsync(new Work(ScriptCalling(rest))))
        : Script(WaitAsync);

    private async Task<string> WaitAsync(WorkerState state, ActorContext context)
    {
        await Gate.Task;
        return "";
    }
}
