using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Shop;

public interface IProduct : IActor
{
    /// <summary>Adds to the stock. The result is the number that is free.</summary>
    Task<long> Restock(int count);

    /// <summary>Sets some aside until a date. The result is the reservation's number.</summary>
    Task<long> Reserve(int count, DateTimeOffset until);

    Task Release(long reservation);

    Task Sell(long reservation);

    /// <summary>Undoes a sale.</summary>
    Task TakeBack(int count);

    [ReadOnly]
    Task<ProductState> GetStock();
}

public sealed class ProductState
{
    public long Free { get; set; }

    public long Sold { get; set; }

    public long LastReservation { get; set; }

    public Dictionary<long, int> Reserved { get; set; } = [];
}

/// <summary>The stock of one product. It ends reservations itself, because a cart may fail after it has made one.</summary>
public sealed class Product : ReplicatedActor<ProductState>, IProduct
{
    public async Task<long> Restock(int count) => State.Free += Positive(count);

    public async Task<long> Reserve(int count, DateTimeOffset until)
    {
        if (Positive(count) > State.Free) throw new ActorRefusedException($"Only {State.Free} of {Context.Name} left.");
        var number = ++State.LastReservation;
        State.Free -= State.Reserved[number] = count;
        Context.RemindAt<IProduct>($"{number}", until, self => self.Release(number));
        return number;
    }

    public async Task Release(long reservation)
    {
        if (State.Reserved.Remove(reservation, out var count)) State.Free += count;
    }

    public async Task Sell(long reservation)
    {
        if (!State.Reserved.Remove(reservation, out var count)) throw new ActorRefusedException("The reservation is over.");
        State.Sold += count;
        Context.CancelReminder($"{reservation}");
    }

    public async Task TakeBack(int count) => (State.Sold, State.Free) = (State.Sold - count, State.Free + count);

    public async Task<ProductState> GetStock() => State;

    private static int Positive(int count) => count > 0 ? count : throw new ActorRefusedException("The count is at least 1.");
}
