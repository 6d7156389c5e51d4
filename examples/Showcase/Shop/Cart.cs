using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Shop;

public interface ICart : IActor
{
    Task<Item> AddItem(string product, int count);

    Task<IReadOnlyList<Item>> CheckOut();

    /// <summary>Comes from a reminder, or from a product whose reservation ended just before the checkout arrived.</summary>
    Task Expire(Item item);

    [ReadOnly]
    Task<IReadOnlyList<Item>> GetItems();
}

public sealed record Item(string Product, int Count, long Reservation);

public abstract record CartEvent;

public sealed record ItemAdded(Item Item) : CartEvent;

public sealed record ItemExpired(Item Item) : CartEvent;

public sealed record CheckedOut(IReadOnlyList<Item> Items) : CartEvent;

public sealed class CartState
{
    public List<Item> Items { get; set; } = [];
}

/// <summary>A customer's cart. Each of its items is reserved for a quarter of an hour.</summary>
public sealed class Cart : ReplicatedActor<CartState>, ICart
{
    public const int MaxItems = 50;

    public async Task<Item> AddItem(string product, int count)
    {
        // A refusal does not undo a call, so the checks come first.
        if (State.Items.Count == MaxItems) throw new ActorRefusedException($"A cart holds {MaxItems} items: check out first.");
        var until = Context.UtcNow.AddMinutes(15);
        var reservation = await Context.Get<IProduct>(product).Reserve(count, until);
        var item = new Item(product, count, reservation);
        State.Items.Add(item);
        Context.RemindAt<ICart>($"{product}/{reservation}", until, self => self.Expire(item));
        Context.Publish(new ItemAdded(item));
        return item;
    }

    public async Task<IReadOnlyList<Item>> CheckOut()
    {
        if (State.Items.Count == 0) throw new ActorRefusedException("The cart is empty.");
        foreach (var item in State.Items)
        {
            var expire = ActorCalls.CommandOf<ICart>(self => self.Expire(item));
            Context.Tell(Context.Get<IProduct>(item.Product), product => product.Sell(item.Reservation), ifRefused: expire);
        }

        Context.Tell(Context.Get<IOrder>(Context.NewGuid()), order => order.Place(Context.Name, State.Items));
        Context.Publish(new CheckedOut(State.Items));
        Context.Delete();
        return State.Items;
    }

    public async Task Expire(Item item)
    {
        State.Items.Remove(item);
        Context.Publish(new ItemExpired(item));
        if (State.Items.Count == 0) Context.Delete();
    }

    public async Task<IReadOnlyList<Item>> GetItems() => State.Items;
}
