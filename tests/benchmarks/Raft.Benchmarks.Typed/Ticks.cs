using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

internal sealed record Tick(int Number);

internal sealed class Ticks : Topic<Tick>;

/// <summary>A subscriber that stores how many events it has got.</summary>
internal interface ITickCounter : IActor
{
    Task Follow(string topic);

    [ReadOnly]
    Task<int> Read();
}

/// <summary>The same, but it takes 200 ms for each event.</summary>
internal interface ISlowTickCounter : IActor
{
    Task Follow(string topic);

    [ReadOnly]
    Task<int> Read();
}

/// <inheritdoc cref="ITickCounter"/>
[UsesOnlyActors]
internal sealed class TickCounter : ReplicatedActor<int>, ITickCounter, IActorSubscriber<Tick>
{
    public Task Follow(string topic) => Context.SubscribeAsync<Tick>(Context.Get<ITopic<Tick>>(topic));

    public async Task<int> Read() => State;

    public async Task OnEventAsync(Tick value) => State++;
}

/// <inheritdoc cref="ISlowTickCounter"/>
internal sealed class SlowTickCounter : ReplicatedActor<int>, ISlowTickCounter, IActorSubscriber<Tick>
{
    public Task Follow(string topic) => Context.SubscribeAsync<Tick>(Context.Get<ITopic<Tick>>(topic));

    public async Task<int> Read() => State;

    public async Task OnEventAsync(Tick value)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200), Context.CancellationToken);
        State++;
    }
}
