using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Releases.Shop;

internal interface IWarehouse : IActor
{
    [OneWay]
    Task Pick(Line line);

    Task Follow(IOrder order);

    [ReadOnly]
    Task<string[]> Received();
}

/// <summary>Whether the warehouses work. While they don't, their messages are parked.</summary>
internal sealed record Doors(bool AreOpen);

internal sealed class Warehouse(Doors doors) : ReplicatedActor<List<string>>, IWarehouse, IActorSubscriber<Noted>
{
    public async Task Pick(Line line) => State.Add(doors.AreOpen ? line.Product : throw new InvalidOperationException("Closed."));

    public Task Follow(IOrder order) => Context.SubscribeAsync<Noted>(order);

    public async Task OnEventAsync(Noted value) => State.Add(value.Text);

    public async Task<string[]> Received() => [.. State];
}
