using System.Diagnostics;
using Raft.Benchmarks.State;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Topics;

/// <summary>A topic with its subscribers, as its only publisher sees it.</summary>
/// <param name="service">The system.</param>
/// <param name="name">The topic's name.</param>
/// <param name="subscribers">The number of its subscribers.</param>
internal sealed class MeasuredTopic(ITopicService service, string name, int subscribers)
{
    private const int Readers = 16;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public string Name => name;

    public int Published { get; private set; }

    public Task SubscribeAsync(int callers) => StateNode.CheckedAsync(
        LoadGenerator.RunAsync(callers, i => i < subscribers, (_, i) => service.SubscribeAsync(NameOf(i), name)));

    public Task PublishAsync() => service.PublishAsync(name, ++Published);

    /// <summary>Publishes events one after the other, and waits until all subscribers have stored them.</summary>
    /// <param name="events">Their number.</param>
    /// <param name="deliveries">Gets for each delivery the time until its subscriber was seen to have all.</param>
    public async Task BurstAsync(int events, Latencies deliveries)
    {
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < events; i++) await PublishAsync();
        await ForAllAsync(async number =>
        {
            await AwaitAsync(number, TimeSpan.FromMilliseconds(20));
            lock (deliveries)
            {
                for (var i = 0; i < events; i++) deliveries.Add(clock.Elapsed);
            }
        });
    }

    /// <summary>Waits for the subscriber whose name is the last, as is its message.</summary>
    public Task AwaitLastAsync() => AwaitAsync(subscribers - 1, TimeSpan.FromMilliseconds(1));

    /// <summary>Waits until each subscriber has stored each event, and fails if one has more.</summary>
    public Task CheckAsync() => ForAllAsync(number => AwaitAsync(number, TimeSpan.FromMilliseconds(20)));

    private Task<LoadResult> ForAllAsync(Func<int, Task> read) =>
        StateNode.CheckedAsync(LoadGenerator.RunAsync(Readers, i => i < subscribers, (_, i) => read(i)));

    private async Task AwaitAsync(int number, TimeSpan pause)
    {
        for (var clock = Stopwatch.StartNew(); await service.ReadAsync(NameOf(number)) is var count && count != Published;)
        {
            if (count > Published || clock.Elapsed > Patience)
                throw new InvalidOperationException($"{NameOf(number)} has {count} of {Published} events.");
            await Task.Delay(pause);
        }
    }

    private string NameOf(int number) => $"{name}-{number:D7}";
}
