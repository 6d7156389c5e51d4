using System.Collections.Concurrent;
using System.Diagnostics;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Clients;

/// <summary>Filters and traces around calls.</summary>
public sealed class FilterTests
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(50);
    private static readonly ActorMessage Message = new(typeof(Room), "main", new CountLines());

    [Fact]
    public async Task Filters_run_in_order_around_the_call_and_the_handler_and_an_exception_undoes_the_command()
    {
        var seen = new ConcurrentQueue<string>();
        async Task RecordAsync(string where, ActorMessage message, Func<Task> proceed)
        {
            seen.Enqueue($"{where} {message.Actor.Name} {message.Name} {message.Body.GetType().Name}");
            await Task.Yield();
            if (where == "in2" && Thread.CurrentThread.IsThreadPoolThread) seen.Enqueue("on a thread that nobody watches");
            await proceed();
            if (where == "in2" && message.Body is SayLine { Text: "rude" }) throw new ActorRefusedException("Be polite.");
        }

        Filter Numbered(int n) => new((m, next) => RecordAsync($"out{n}", m, next), (m, next) => RecordAsync($"in{n}", m, next));

        // A query that the client repeats would pass the filters twice.
        await using var chat = new Chat
        {
            Filters = [Numbered(1), Numbered(2)],
            Raft = raft => (raft.Client.SearchAfter, raft.Client.FailoverAfter) = (Silence, Silence),
        };
        var room = (await chat.StartAsync()).Get<Room>("main");

        var refused = await Assert.ThrowsAsync<ActorRefusedException>(() => room.AskAsync(new SayLine("rude")));

        Assert.Equal(("Be polite.", 0), (refused.Message, await room.AskAsync(new CountLines())));
        string[] order = ["out1", "out2", "in1", "in2"];
        Assert.Equal([.. order.Select(f => $"{f} Room main SayLine"), .. order.Select(f => $"{f} Room main CountLines")], seen);
    }

    [Fact]
    public async Task A_filter_can_neither_hide_a_failure_nor_skip_or_repeat_the_handler()
    {
        var runs = 0;
        Task<int> RunAsync(Func<Func<Task>, Task> filter, bool fails = false) =>
            new ActorFilters(() => [new Filter((_, next) => next(), (_, next) => filter(next))], () => null!).IncomingAsync(
                Message, () => fails ? throw new InvalidOperationException() : Task.FromResult(++runs));

        await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(next => Task.WhenAny(next()), fails: true));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => RunAsync(_ => Task.CompletedTask));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => RunAsync(next => Task.WhenAll(next(), next())));

        Assert.Equal(1, runs);
    }

    [Fact]
    public async Task A_filter_that_cannot_be_created_fails_the_call_instead_of_being_skipped()
    {
        var filters = new ActorFilters(() => throw new InvalidOperationException(), () => null!);

        Assert.False(filters.IsEmpty);
        await Assert.ThrowsAsync<InvalidOperationException>(() => filters.IncomingAsync(Message, () => Task.FromResult(1)));
    }

    [Fact]
    public async Task The_trace_of_a_caller_reaches_handlers_of_queries_awaited_calls_and_messages()
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.Name,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        var traces = new ConcurrentDictionary<string, (ActivityTraceId?, string?)>();
        Task Record(ActorMessage message, Func<Task> proceed)
        {
            if (message.Method?.DeclaringType != typeof(IActorClient))
                traces[message.Name] = (Activity.Current?.TraceId, Activity.Current?.OperationName);
            return proceed();
        }

        await using var chat = new Chat { Filters = [new Filter((_, next) => next(), Record)] };
        var actors = await chat.StartAsync();
        using var caller = new Activity("caller").Start();

        await actors.Get<Room>("queried").AskAsync(new CountLines());
        await actors.Get<Room>("relays").AskAsync(new Relay("awaited", "a"));
        await actors.Get<Room>("forwards").TellAsync(new Forward("told", "a"));
        await actors.Get<Room>("told").WatchAsync<LineSaid>(EventPosition.Oldest, chat.Stop).FirstAsync();

        Assert.Equal(["awaited", "forwards", "queried", "relays", "told"], traces.Keys.Order());
        Assert.All(traces.Values, trace => Assert.Equal((caller.TraceId, "raft.actor.handle"), trace));
    }

    private sealed class Filter(Func<ActorMessage, Func<Task>, Task> outgoing, Func<ActorMessage, Func<Task>, Task> incoming)
        : IActorFilter
    {
        public Task OnOutgoingAsync(ActorMessage message, Func<Task> proceed) => outgoing(message, proceed);

        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) => incoming(message, proceed);
    }
}
