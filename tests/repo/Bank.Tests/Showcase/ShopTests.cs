using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Showcase.Shop;
using Xunit;

namespace Showcase.Tests;

public sealed class ShopTests
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly Item Tea = new("tea", 2, Reservation: 1);

    private readonly Product _tea = new();
    private readonly Cart _cart = new();

    public ShopTests() => _tea.Handle(new Restock(3));

    [Fact]
    public async Task An_item_is_reserved_and_published_and_expires_after_a_quarter_of_an_hour()
    {
        var context = NewContext();

        Assert.Equal(Tea, await _cart.Handle(new AddItem("tea", 2), context));

        Assert.Equal(1, _tea.Handle(new GetStock()).Free);
        Assert.Equal(
            [new SetReminderAt("tea/1", Noon.AddMinutes(15), new Expire(Tea)), new PublishEvent(new ItemAdded(Tea))],
            context.Actions);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(-1)]
    public async Task A_count_that_the_product_refuses_does_not_get_into_the_cart(int count)
    {
        await Assert.ThrowsAsync<ActorRefusedException>(() => _cart.Handle(new AddItem("tea", count), NewContext()));
        Assert.Empty(_cart.Handle(new GetItems()));
    }

    [Fact]
    public void A_reservation_ends_by_itself_and_then_sells_nothing()
    {
        var context = new ActorContext("tea");
        var number = _tea.Handle(new Reserve(2, Noon), context);
        Assert.Equal([new SetReminderAt("1", Noon, new Release(number))], context.Actions);

        _tea.Handle(new Release(number));

        Assert.Equal(3, _tea.Handle(new GetStock()).Free);
        Assert.Throws<ActorRefusedException>(() => _tea.Handle(new Sell(number), context));
    }

    [Fact]
    public void No_fault_puts_an_item_into_a_cart_without_its_own_reservation()
    {
        var failures = Simulate.Actors(actors => actors.Add<Cart>().Add<Product>().Groups = 2)
            .With(options => options with { Nodes = 3, Duration = TimeSpan.FromSeconds(5) })
            .Calls(random => random.Next(10) switch
            {
                < 2 => ActorCall.To<Product>("tea", new Restock(5)),
                < 9 => ActorCall.To<Cart>($"c{random.Next(4)}", new AddItem("tea", random.Next(1, 4))),
                _ => ActorCall.To<Cart>($"c{random.Next(4)}", new CheckOut()),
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

    private ActorContext NewContext() => new("ann") { UtcNow = Noon, Actors = new OneProduct(_tea) };

    private sealed class OneProduct(Product product) : IActorClient
    {
        public Task<TResult> AskAsync<TActor, TResult>(
            string name, ICommand<TResult> command, IdempotencyKey? key, CancellationToken cancellationToken)
            where TActor : ReplicatedActor =>
            Task.FromResult((TResult)(object)product.Handle((Reserve)(object)command, new ActorContext(name)));

        public Task TellAsync<TActor>(string name, ICommand command, IdempotencyKey? key, CancellationToken cancellationToken)
            where TActor : ReplicatedActor => throw new NotSupportedException();

        public Task<TAnswer> QueryAsync<TActor, TAnswer>(
            string name, IQuery<TAnswer> query, ReadConsistency consistency, CancellationToken cancellationToken)
            where TActor : ReplicatedActor => throw new NotSupportedException();

        public Task RaiseVersionAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();
    }
}
