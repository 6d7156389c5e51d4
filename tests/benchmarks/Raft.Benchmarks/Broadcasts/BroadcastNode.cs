using System.CommandLine;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Broadcasts;

/// <summary><c>broadcast-node</c>: a <see cref="Worker"/> with a node or a silo, and watchers.</summary>
internal sealed class BroadcastNode(IAudience audience)
{
    public const string Name = "broadcast-node";

    /// <summary>The order to start a number of watchers.</summary>
    public const string Watch = "watch";

    /// <summary>The order to send for some milliseconds, so many messages at a time. The answer is their number.</summary>
    public const string Send = "send";

    /// <summary>The order to wait until each watcher has a number of messages, and to count the deliveries.</summary>
    public const string Count = "count";

    /// <summary>What has not arrived after this is lost.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly string Text = new('x', 100);

    private volatile Goal _goal = new(0);
    private long _arrived;
    private int _watchers;

    public static Command Create()
    {
        Argument<string> system = new("system"), data = new("data");
        Argument<int> number = new("number"), port = new("first-port");
        var command = new Command(Name, "A process of 'broadcast'.") { system, data, number, port };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            var builder = WebApplication.CreateBuilder(
                new WebApplicationOptions { Args = ["--urls=http://127.0.0.1:0"], ContentRootPath = AppContext.BaseDirectory });
            builder.Logging.SetMinimumLevel(LogLevel.Error);
            var (own, first) = (parsed.GetValue(number), parsed.GetValue(port));
            var node = new BroadcastNode(await (parsed.GetValue(system) == Calls.GrainService.Name
                ? ObserverAudience.StartAsync(builder, own, first)
                : BroadcastAudience.StartAsync(builder, own, first, parsed.GetValue(data)!)));
            await Worker.ServeAsync((_, _) => throw Worker.NoOrder(Worker.Run), node.ObeyAsync);
        });
        return command;
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        switch (order)
        {
            case Watch:
                await Task.WhenAll(Enumerable.Range(0, _watchers = numbers[0]).Select(_ => audience.WatchAsync(OnMessage)));
                return [];
            case Send: return [await SendAsync(TimeSpan.FromMilliseconds(numbers[0]), numbers[1])];
            case Count:
                await AwaitAsync(numbers[0]);
                return [Interlocked.Exchange(ref _arrived, 0)];
            default: throw Worker.NoOrder(order);
        }
    }

    private void OnMessage(Announcement message)
    {
        if (message.Text == Text && Interlocked.Increment(ref _arrived) == _goal.Deliveries) _goal.Reached.TrySetResult();
    }

    /// <summary>Neither system slows a sender down, so it waits for the watchers in its own process.</summary>
    private async Task<long> SendAsync(TimeSpan time, int burst)
    {
        var sent = 0L;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < time; await AwaitAsync(sent))
        {
            for (var i = 0; i < burst; i++) await audience.SendAsync(new Announcement(++sent, Text));
        }

        return sent;
    }

    private async Task AwaitAsync(long messages)
    {
        var goal = new Goal(messages * _watchers);
        Interlocked.Exchange(ref _goal, goal);
        for (var before = -1L; Volatile.Read(ref _arrived) is var now && now < goal.Deliveries && now > before; before = now)
            await goal.Reached.Task.WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed record Goal(long Deliveries)
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
