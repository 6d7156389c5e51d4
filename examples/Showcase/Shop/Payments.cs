using Raft.ReplicatedActors;

namespace Showcase.Shop;

/// <summary>A payment provider. It may get a request again, and recognises that by the key.</summary>
public interface IPayments
{
    /// <summary>Returns the id of the charge. It throws <see cref="ActorRefusedException"/> if the card is declined.</summary>
    Task<string> ChargeAsync(Purchase purchase, string key, CancellationToken token);

    Task RefundAsync(string charge, string key, CancellationToken token);
}

/// <summary>Stands in for a provider's client. It prints each request, and declines the card of eve.</summary>
internal sealed class PrintedPayments : IPayments
{
    public async Task<string> ChargeAsync(Purchase purchase, string key, CancellationToken token)
    {
        if (purchase.Customer == "eve") throw new ActorRefusedException("The card was declined.");
        Console.WriteLine($"Charge {key}: {purchase}");
        return key;
    }

    public async Task RefundAsync(string charge, string key, CancellationToken token) => Console.WriteLine($"Refund of {charge}");
}
