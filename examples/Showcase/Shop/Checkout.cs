using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Workflows;

namespace Showcase.Shop;

public sealed record Purchase(string Customer, string Product, int Count);

public sealed record Approval(bool Granted);

public sealed record Receipt(Guid Order, string Charge);

/// <summary>Buys one product without a cart. Either the customer is charged and gets an order, or all is as before.</summary>
public sealed class Checkout(IPayments payments) : Workflow<Purchase, Receipt>
{
    public const int MaxWithoutApproval = 10;

    protected override async Task<Receipt> Run(Purchase purchase)
    {
        var product = Get<IProduct>(purchase.Product);
        var reservation = await product.Reserve(purchase.Count, until: UtcNow.AddDays(7));
        Undo(() => product.Release(reservation));

        if (purchase.Count > MaxWithoutApproval && await Receive<Approval>(TimeSpan.FromDays(3)) is not { Granted: true })
            throw new ActorRefusedException("The purchase was not approved.");

        var charge = await Step("charge", (key, token) => payments.ChargeAsync(purchase, key, token));
        Undo(() => Step("refund", (key, token) => payments.RefundAsync(charge, key, token)));

        // A cancellation can come before any call, so each one but the last has an undo action.
        await product.Sell(reservation);
        Undo(() => product.TakeBack(purchase.Count));

        var order = NewGuid("order");
        await Get<IOrder>(order).Place(purchase.Customer, [new Item(purchase.Product, purchase.Count, reservation)]);
        return new Receipt(order, charge);
    }
}
