using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Projections;
using Raft.ReplicatedActors.Search;

namespace Raft.Testing.Services;

/// <summary>A service that also has orders with indexes, and dice that are in trouble. <c>/ops</c> allows changes.</summary>
public sealed class OrderService : ActorService
{
    /// <summary>Places an order, with some more notes.</summary>
    public Task PlaceAsync(string name, string? customer, int total, params string[] notes) =>
        Actors.Get<Order>(name).TellAsync(new PlaceOrder(customer, total, notes));

    protected override void Add(ReplicatedActorsOptions actors) =>
        actors.Add<Order>().Add<Die>().Project<Die, DieState>("scores", _ => new Unreachable());

    protected override void Map(WebApplication app) =>
        app.MapOpenRaft(
            "/ops", ops => (ops.AllGroups, ops.Actors, ops.AllowChanges, ops.Diagnostics) = (true, "bank", true, true));

    private sealed class Unreachable : IProjection<DieState>
    {
        public Task ApplyAsync(IReadOnlyList<StateChange<DieState>> changes, long version, CancellationToken cancellationToken) =>
            RemoveOlderAsync(version, cancellationToken);

        public Task RemoveOlderAsync(long version, CancellationToken cancellationToken) =>
            throw new IOException("The <b>table</b> is gone.");

        public Task<long?> GetVersionAsync(CancellationToken cancellationToken) => Task.FromResult<long?>(null);
    }
}

public sealed record PlaceOrder(string? Customer, int Total, string[] Notes) : ICommand;

public sealed class OrderState
{
    [Indexed] public string? Customer { get; set; }

    [Indexed] public int Total { get; set; }

    [Indexed, JsonIgnore] public (string? Customer, int Total) OfCustomer => (Customer, Total);

    public StoredList<string> Notes { get; } = new();
}

public sealed class Order : ReplicatedActor<OrderState>
{
    public void Handle(PlaceOrder order)
    {
        (State.Customer, State.Total) = (order.Customer, order.Total);
        foreach (var note in order.Notes) State.Notes.Add(note);
    }
}

public sealed record RollDie : ICommand;

public sealed record DieState(int Rolls = 0)
{
    private static readonly List<int> Luck = [0];

    /// <summary>Does not depend on the state alone, so its index always differs.</summary>
    [Indexed, JsonIgnore] public int Face => Rolls + Luck[0]++;
}

public sealed class Die : ReplicatedActor<DieState>
{
    public void Handle(RollDie roll) => State = new DieState(State.Rolls + 1);
}
