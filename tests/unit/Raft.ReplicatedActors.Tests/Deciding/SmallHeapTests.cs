using Raft.Actors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Handlers that await, send and remind, in a heap of 24 MiB.</summary>
public sealed class SmallHeapTests : WorkerTests
{
    private const int Large = 400_000;

    private readonly HeapBudget _heap;

    public SmallHeapTests()
        : this(new HeapBudget(24 << 20))
    {
    }

    private SmallHeapTests(HeapBudget heap)
        : base(heap) => _heap = heap;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Callers_that_have_all_the_room_do_not_wait_for_their_callees_for_ever(bool areCommands)
    {
        for (var i = 0; i < 24; i++) Fill($"w{i}");
        Task<string> Chain(Func<string, ActorHandle<Worker>> get, int at)
        {
            var script = Script(async (_, context) =>
            {
                await Gate.Task;
                return at % 8 == 7 ? "end" : await Chain(name => context.Get<Worker>(name), at + 1);
            });
            return areCommands ? get($"w{at}").AskAsync(new Work(script)) : get($"w{at}").AskAsync(new Look(script));
        }

        Task<string>[] calls = [Chain(Get, 0), Chain(Get, 8), Chain(Get, 16)];
        OpenGate();
        for (var i = 0; i < 30; i++) Pass(TimeSpan.FromMilliseconds(20));

        Assert.All(calls, call => Assert.Equal("end", Now(call)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_stands_before_an_awaited_call_does_not_wait_for_the_memory_of_its_caller(bool isMessageOfCaller)
    {
        foreach (var name in (string[])["a", "b", "c", "callee"]) Fill(name);
        if (isMessageOfCaller) Now(WorkAsync("a", (_, context) => Told(context)));
        Task<string>[] calls = [.. "abc".Select(name => WorkAsync($"{name}", async (_, context) =>
        {
            await Gate.Task;
            if (name != 'a') await new TaskCompletionSource().Task;
            return $"{await context.Get<Worker>("callee").AskAsync(new Add(1))}";
        }))];
        var before = isMessageOfCaller ? Bank.DeliverAsync(Node.Outbox.All.Single()) : Get("callee").AskAsync(new Add(1));
        Pass(TimeSpan.FromMilliseconds(100));
        Assert.False(before.IsCompleted);

        OpenGate();
        for (var i = 0; i < 30; i++) Pass(TimeSpan.FromMilliseconds(20));

        Assert.Equal("2", Now(calls[0]));

        static Task<string> Told(ActorContext context)
        {
            context.Tell<Worker>("callee", new Add(1));
            return Task.FromResult("");
        }
    }

    [Fact]
    public void Handlers_that_gather_large_answers_take_turns()
    {
        var (large, most) = (new Work(Script((_, _) => Task.FromResult(new string('x', 100_000)))), 0L);
        Task<string>[] calls = [.. Enumerable.Range(0, 8).Select(at => WorkAsync($"w{at}", async (_, context) =>
        {
            await Gate.Task;
            for (var i = 0; i < 10; i++) await context.Get<Worker>($"source {at}").AskAsync(large);
            most = Math.Max(most, _heap[HeapHolder.Handlers]);
            return "end";
        }))];

        OpenGate();
        for (var i = 0; i < 30; i++) Pass(TimeSpan.FromMilliseconds(20));

        Assert.All(calls, call => Assert.Equal("end", Now(call)));
        Assert.InRange(most, _heap.Max, 5 * _heap.Max / 2);
        Assert.Equal(0, _heap[HeapHolder.Handlers]);
    }

    [Fact]
    public void A_transaction_over_more_states_than_fit_has_no_effect()
    {
        for (var i = 0; i < 8; i++) Fill($"t/{i}");

        var call = Get("t/root").AskAsync(new WorkTogether(Script(async (_, context) =>
        {
            for (var i = 0; i < 8; i++) await context.Get<Worker>($"t/{i}").AskAsync(new Add(1));
            return "";
        })));

        Assert.Contains("can take at once", Thrown<ActorFailedException>(call), StringComparison.Ordinal);
        Assert.Equal(0, CountOf("t/0"));
    }

    [Fact]
    public void The_reminders_of_an_actor_share_the_limit_of_a_state()
    {
        Task<string> Remind(int number) => WorkAsync("ann", (_, context) =>
        {
            context.RemindAt($"r{number}", context.UtcNow.AddDays(1), new Append(new string('x', 300_000)));
            return Task.FromResult("");
        });
        Now(Remind(1));
        Now(Remind(2));

        Assert.Contains("grow beyond the 768 KiB", Thrown<ActorFailedException>(Remind(3)), StringComparison.Ordinal);
        Now(Remind(2));
    }

    private void Fill(string name) => Assert.True(Get(name).TellAsync(new Fill(Large)).IsCompletedSuccessfully);
}
