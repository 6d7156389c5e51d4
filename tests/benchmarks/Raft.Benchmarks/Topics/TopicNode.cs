using System.CommandLine;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;
using GrainService = Raft.Benchmarks.Calls.GrainService;

namespace Raft.Benchmarks.Topics;

/// <summary><c>topics-node</c>: a <see cref="Worker"/> that is a web application with a node or a silo, and publishes.</summary>
internal sealed class TopicNode(ITopicService service)
{
    public const string Name = "topics-node";

    /// <summary>The order to begin a new topic, which the later orders are about: numbers of subscribers and callers.</summary>
    public const string Begin = "begin";

    /// <summary>The order to publish bursts: the events of each, and milliseconds. Each delivery counts as a request.</summary>
    public const string Bursts = "bursts";

    /// <summary>
    /// The order to publish one event. The answer has the ticks until it is acknowledged and until the last subscriber has it,
    /// and the bytes of its entry.
    /// </summary>
    public const string One = "one";

    /// <summary>The order to compare all counters with the number of events, which is the answer.</summary>
    public const string Check = "check";

    /// <summary>The orders to add some slow subscribers, and to say how many events each of so many has.</summary>
    public const string AddSlow = "add-slow", ReadSlow = "read-slow";

    private MeasuredTopic _topic = null!;
    private int _topics;

    private ActorTopics Actors => (ActorTopics)service;

    public static Command Create()
    {
        Argument<string> system = new("system"), data = new("data");
        Argument<int> number = new("number"), nodes = new("nodes"), port = new("first-port");
        var command = new Command(Name, "A process of 'topics' and 'topics-scale'.") { system, data, number, nodes, port };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            var builder = WebApplication.CreateBuilder(
                new WebApplicationOptions { Args = ["--urls=http://127.0.0.1:0"], ContentRootPath = AppContext.BaseDirectory });
            builder.Logging.SetMinimumLevel(LogLevel.Error);
            Func<WebApplicationBuilder, int, int, int, string, Task<ITopicService>> start =
                parsed.GetValue(system) == GrainService.Name ? GrainTopics.StartAsync : ActorTopics.StartAsync;
            var node = new TopicNode(await start(
                builder, parsed.GetValue(number), parsed.GetValue(nodes), parsed.GetValue(port), parsed.GetValue(data)!));
            await Worker.ServeAsync((_, _) => throw Worker.NoOrder(Worker.Run), node.ObeyAsync);
        });
        return command;
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        switch (order)
        {
            case Begin:
                _topic = new MeasuredTopic(service, $"t{++_topics}", subscribers: numbers[0]);
                await _topic.SubscribeAsync(callers: numbers[1]);
                return [];
            case Bursts: return Worker.AnswerOf(await BurstsAsync(numbers[0], TimeSpan.FromMilliseconds(numbers[1])));
            case One: return await PublishOneAsync();
            case Check:
                await _topic.CheckAsync();
                return [_topic.Published];
            case AddSlow:
                await Task.WhenAll(Enumerable.Range(0, numbers[0]).Select(i => Actors.Slow(i).Follow(_topic.Name)));
                return [];
            case ReadSlow:
                return [.. await Task.WhenAll(Enumerable.Range(0, numbers[0]).Select(i => Actors.Slow(i).Read()))];
            default: throw Worker.NoOrder(order);
        }
    }

    private async Task<LoadResult> BurstsAsync(int events, TimeSpan time)
    {
        var (deliveries, clock) = (new Latencies(), Stopwatch.StartNew());
        do await _topic.BurstAsync(events, deliveries);
        while (clock.Elapsed < time);
        return new LoadResult(deliveries, clock.Elapsed, 0, 0, FirstError: null);
    }

    private async Task<long[]> PublishOneAsync()
    {
        var index = await Actors.NextIndexAsync();
        var clock = Stopwatch.StartNew();
        await _topic.PublishAsync();
        var acknowledged = clock.Elapsed;

        // A snapshot may have replaced the entry when the last subscriber has the event.
        var bytes = Actors.BytesOfPublishAsync(index);
        await _topic.AwaitLastAsync();
        return [acknowledged.Ticks, clock.Elapsed.Ticks, await bytes];
    }
}
