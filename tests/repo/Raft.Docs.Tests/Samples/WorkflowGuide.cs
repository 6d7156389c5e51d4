using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples.Workflows;

public sealed record Order(string Product, int Count, decimal Total);

public sealed record Approval(bool Granted);

public sealed record Receipt(string Charge);

public interface IPayments
{
    Task<string> ChargeAsync(decimal amount, string key, CancellationToken token);

    Task RefundAsync(string charge, string key, CancellationToken token);
}

public interface IStock : IActor
{
    Task Reserve(int count);

    Task Release(int count);
}

public interface IShipment : IActor
{
    Task<Receipt> Ship(string charge);
}

public sealed class Stock : ReplicatedActor<int>, IStock
{
    public async Task Reserve(int count) => State += count;

    public async Task Release(int count) => State -= count;
}

public sealed class Shipment : ReplicatedActor<string>, IShipment
{
    public async Task<Receipt> Ship(string charge) => new(State = charge);
}

public sealed class Checkout(IPayments payments) : Workflow<Order, Receipt>
{
    protected override async Task<Receipt> Run(Order order)
    {
        var stock = Get<IStock>(order.Product);
        await stock.Reserve(order.Count);
        Undo(() => stock.Release(order.Count));

        if (order.Total > 1000 && await Receive<Approval>(TimeSpan.FromDays(3)) is not { Granted: true })
            throw new ActorRefusedException("The order was not approved.");

        var charge = await Step("charge", (key, token) => payments.ChargeAsync(order.Total, key, token));
        Undo(() => Step("refund", (key, token) => payments.RefundAsync(charge, key, token)));

        return await Get<IShipment>(Id).Ship(charge);
    }
}

public sealed class WorkflowGuideTests
{
    [Fact]
    public void The_checkout_ships_an_approved_order() =>
        Simulate.Actors(actors => actors.AddWorkflow<Checkout>().Add<Stock>().Add<Shipment>())
            .Services(services => services.AddSingleton<IPayments, Payments>())
            .Test(async test =>
            {
                var (actors, order) = (test.Actors, new Order("piano", 1, 5000));
                var checkout = actors.GetWorkflow<Checkout>("1042");
                await checkout.StartAsync(order);
                await checkout.SignalAsync(new Approval(Granted: true));
                var receipt = await checkout.GetResultAsync();
                Assert.Equal("5000", receipt.Charge);
            });

    private sealed class Payments : IPayments
    {
        public Task<string> ChargeAsync(decimal amount, string key, CancellationToken token) => Task.FromResult($"{amount}");

        public Task RefundAsync(string charge, string key, CancellationToken token) => Task.CompletedTask;
    }
}
