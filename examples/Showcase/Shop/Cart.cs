using Raft.ReplicatedActors;

namespace Showcase.Shop;

public sealed record Item(string Product, int Count, long Reservation);

public sealed record AddItem(string Product, int Count) : ICommand<Item>;

public sealed record CheckOut : ICommand<IReadOnlyList<Item>>;

public sealed record Expire(Item Item) : ICommand;

public sealed record GetItems : IQuery<IReadOnlyList<Item>>;

public abstract record CartEvent;

public sealed record ItemAdded(Item Item) : CartEvent;

public sealed record ItemExpired(Item Item) : CartEvent;

public sealed record CheckedOut(IReadOnlyList<Item> Items) : CartEvent;

public sealed class CartState
{
    public List<Item> Items { get; set; } = [];
}

/// <summary>A customer's cart. Each of its items is reserved for a quarter of an hour.</summary>
public sealed class Cart : ReplicatedActor<CartState>
{
    public const int MaxItems = 50;

    public async Task<Item> Handle(AddItem add, ActorContext context)
    {
        // A refusal does not undo a call, so the checks come first.
        if (State.Items.Count == MaxItems) throw new ActorRefusedException($"A cart holds {MaxItems} items: check out first.");
        var until = context.UtcNow.AddMinutes(15);
        var reservation = await context.Get<Product>(add.Product).AskAsync(new Reserve(add.Count, until));
        var item = new Item(add.Product, add.Count, reservation);
        State.Items.Add(item);
        context.RemindAt($"{item.Product}/{reservation}", until, new Expire(item));
        context.Publish(new ItemAdded(item));
        return item;
    }

    public IReadOnlyList<Item> Handle(CheckOut checkOut, ActorContext context)
    {
        if (State.Items.Count == 0) throw new ActorRefusedException("The cart is empty.");
        foreach (var item in State.Items)
            context.Tell<Product>(item.Product, new Sell(item.Reservation), ifRefused: new Expire(item));
        context.Publish(new CheckedOut(State.Items));
        context.Delete();
        return State.Items;
    }

    /// <summary>Comes from a reminder, or from a product whose reservation ended just before the checkout arrived.</summary>
    public void Handle(Expire expire, ActorContext context)
    {
        State.Items.Remove(expire.Item);
        context.Publish(new ItemExpired(expire.Item));
        if (State.Items.Count == 0) context.Delete();
    }

    public IReadOnlyList<Item> Handle(GetItems query) => State.Items;
}
