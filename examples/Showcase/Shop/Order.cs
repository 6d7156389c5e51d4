using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Shop;

public interface IOrder : IActor<Guid>
{
    Task Place(string customer, IReadOnlyList<Item> items);

    Task Ship(string note);

    /// <summary>Forgets the order.</summary>
    Task Delete();
}

public enum OrderStatus
{
    Open,
    Shipped,
}

public sealed class OrderState
{
    public string Customer { get; set; } = "";

    public List<Item> Items { get; set; } = [];

    public DateTimeOffset Placed { get; set; }

    public OrderStatus Status { get; set; }

    public string Note { get; set; } = "";

    /// <summary>Finds the orders with a status, the oldest first.</summary>
    [Indexed]
    internal (OrderStatus, DateTimeOffset) StatusAndDate => (Status, Placed);
}

/// <summary>What a customer has checked out. No actor keeps a list of the orders: an index finds them.</summary>
public sealed class Order : ReplicatedActor<OrderState>, IOrder
{
    public async Task Place(string customer, IReadOnlyList<Item> items) =>
        State = new OrderState { Customer = customer, Items = [.. items], Placed = Context.UtcNow };

    public async Task Ship(string note)
    {
        // Somebody else may have shipped it since a search has found it.
        if (!Context.Exists || State.Status != OrderStatus.Open) throw new ActorRefusedException("There is no such open order.");
        if (note.Length > 200) throw new ActorRefusedException("A note has at most 200 characters.");
        (State.Status, State.Note) = (OrderStatus.Shipped, note);
    }

    public async Task Delete() => Context.Delete();
}
