using Raft.ReplicatedActors;

namespace Showcase.Shop;

/// <summary>Adds to the stock. The result is the number that is free.</summary>
public sealed record Restock(int Count) : ICommand<long>;

/// <summary>Sets some aside until a date. The result is the reservation's number.</summary>
public sealed record Reserve(int Count, DateTimeOffset Until) : ICommand<long>;

public sealed record Release(long Reservation) : ICommand;

public sealed record Sell(long Reservation) : ICommand;

public sealed record GetStock : IQuery<ProductState>;

public sealed class ProductState
{
    public long Free { get; set; }

    public long Sold { get; set; }

    public long LastReservation { get; set; }

    public Dictionary<long, int> Reserved { get; set; } = [];
}

/// <summary>The stock of one product. It ends reservations itself, because a cart may fail after it has made one.</summary>
public sealed class Product : ReplicatedActor<ProductState>
{
    public long Handle(Restock restock) => State.Free += Positive(restock.Count);

    public long Handle(Reserve reserve, ActorContext context)
    {
        if (Positive(reserve.Count) > State.Free) throw new ActorRefusedException($"Only {State.Free} of {context.Name} left.");
        var number = ++State.LastReservation;
        State.Free -= State.Reserved[number] = reserve.Count;
        context.RemindAt($"{number}", reserve.Until, new Release(number));
        return number;
    }

    public void Handle(Release release)
    {
        if (State.Reserved.Remove(release.Reservation, out var count)) State.Free += count;
    }

    public void Handle(Sell sell, ActorContext context)
    {
        if (!State.Reserved.Remove(sell.Reservation, out var count)) throw new ActorRefusedException("The reservation is over.");
        State.Sold += count;
        context.CancelReminder($"{sell.Reservation}");
    }

    public ProductState Handle(GetStock query) => State;

    private static int Positive(int count) => count > 0 ? count : throw new ActorRefusedException("The count is at least 1.");
}
