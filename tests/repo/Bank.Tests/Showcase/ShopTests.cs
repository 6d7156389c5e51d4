using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Showcase.Shop;
using Xunit;

namespace Showcase.Tests;

public sealed class ShopTests
{
    private static readonly Item Tea = new("tea", 2, Reservation: 1);

    private readonly ActorSimulation _shop = Simulate.Actors(actors => actors.Add<Cart>().Add<Product>().Add<Order>().Groups = 2);

    [Fact]
    public void An_item_is_reserved_and_published_and_expires_after_a_quarter_of_an_hour() => _shop.Test(async test =>
    {
        var (tea, cart) = (await ThreeOfTeaAsync(test.Actors), test.Actors.Get<ICart>("ann"));

        Assert.Equal(Tea, await cart.AddItem("tea", 2));
        Assert.Equal(new ItemAdded(Tea), (await cart.WatchAsync<CartEvent>(EventPosition.Oldest).FirstAsync()).Event);
        await test.AdvanceAsync(TimeSpan.FromSeconds(899));
        Assert.Equal([Tea], await cart.GetItems());
        Assert.Equal(1, (await tea.GetStock()).Free);

        await test.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.Empty(await cart.GetItems());
    });

    [Theory]
    [InlineData(4)]
    [InlineData(-1)]
    public void A_count_that_the_product_refuses_does_not_get_into_the_cart(int count) => _shop.Test(async test =>
    {
        await ThreeOfTeaAsync(test.Actors);
        var cart = test.Actors.Get<ICart>("ann");

        await Assert.ThrowsAsync<ActorRefusedException>(() => cart.AddItem("tea", count));
        Assert.Empty(await cart.GetItems());
    });

    [Fact]
    public void A_reservation_ends_by_itself_and_then_sells_nothing() => _shop.Test(async test =>
    {
        var tea = await ThreeOfTeaAsync(test.Actors);
        var number = await tea.Reserve(2, test.UtcNow.AddMinutes(1));

        await test.AdvanceAsync(TimeSpan.FromSeconds(61));

        Assert.Equal(3, (await tea.GetStock()).Free);
        await Assert.ThrowsAsync<ActorRefusedException>(() => tea.Sell(number));
    });

    [Fact]
    public void A_checkout_places_an_order_that_is_shipped_once() => _shop.Test(async test =>
    {
        await ThreeOfTeaAsync(test.Actors);
        await test.Actors.Get<ICart>("ann").AddItem("tea", 2);
        await test.Actors.Get<ICart>("ann").CheckOut();
        await test.SettleAsync();

        var (order, state) = Assert.Single((await test.Actors.States<IOrder, OrderState>().PageAsync(2)).Items);
        Assert.Equal(("ann", Tea, OrderStatus.Open), (state.Customer, state.Items.Single(), state.Status));
        await order.Ship("by bike");
        await Assert.ThrowsAsync<ActorRefusedException>(() => order.Ship("again"));
    });

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void No_fault_puts_an_item_into_a_cart_without_its_own_reservation()
    {
        var failures = _shop
            .With(options => options with { Nodes = 3, Duration = TimeSpan.FromSeconds(5) })
            .Calls(random => random.Next(10) switch
            {
                < 2 => ActorCall.To<IProduct>("tea", tea => tea.Restock(5)),
                < 9 => ActorCall.To<ICart>($"c{random.Next(4)}", cart => cart.AddItem("tea", random.Next(1, 4))),
                _ => ActorCall.To<ICart>($"c{random.Next(4)}", cart => cart.CheckOut()),
            })
            .AtTheEnd(ProblemOf)
            .Run(new SeedRange(1, 1));

        Assert.All(failures, Assert.Fail);
    }

    private static string? ProblemOf(ActorStates states)
    {
        var tea = states.Of<Product, ProductState>()["tea"];
        var items = states.Of<Cart, CartState>().Values.SelectMany(cart => cart.Items);
        return tea.Sold == 0 ? "nothing was sold"
            : (tea.Free + tea.Sold + tea.Reserved.Values.Sum()) % 5 != 0 ? "stock is lost or doubled"
            : items.All(item => tea.Reserved.Remove(item.Reservation, out var count) && count == item.Count) ? null
            : "an item has no reservation of its own";
    }

    private static async Task<IProduct> ThreeOfTeaAsync(IActorClient actors)
    {
        var tea = actors.Get<IProduct>("tea");
        await tea.Restock(3);
        return tea;
    }
}
