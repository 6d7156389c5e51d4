using Raft.ReplicatedActors;

namespace Raft.Simulation.Backups;

/// <summary>The numbers of the payments in which an actor has taken part.</summary>
internal sealed record Ledger
{
    public IReadOnlyList<int> Payments { get; init; } = [];

    /// <summary>A payment whose handler got another answer than its first run would have; 0 for none.</summary>
    public int Misled { get; init; }

    /// <summary>The id and the price of each awaited payment, by its number.</summary>
    public IReadOnlyList<Take> Takes { get; init; } = [];

    public Ledger With(Take take) => With(take.Number) with { Takes = take.Id == Guid.Empty ? Takes : [.. Takes, take] };

    public Ledger With(int payment) => this with { Payments = [.. Payments, payment] };
}

/// <summary>Pays by a message.</summary>
internal sealed record Send(int Number, string To) : ICommand;

/// <summary>Pays by an awaited call, perhaps through another payer, and then works for a while.</summary>
internal sealed record Pay(int Number, string To, string? Via, TimeSpan Work) : ICommand;

internal sealed record Take(int Number, Guid Id = default, int Price = 0) : ICommand;

internal sealed record Echo(int Value) : ICommand<int>;

internal sealed record HasTaken(int Number) : IQuery<bool>;

internal sealed record CountPayments : IQuery<int>;

/// <summary>An outside service, whose price is another one each time.</summary>
/// <param name="first">The number from which its prices count.</param>
internal sealed class Market(int first)
{
    private int _price = first;

    public int NextPrice() => ++_price;
}

/// <summary>The first actor of a payment, or the one in the middle.</summary>
internal sealed class Payer(TimeProvider time, Market market) : ReplicatedActor<Ledger>
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(3);

    /// <summary>Whether a payment reads its price without a step, so that each further run differs.</summary>
    public static bool IsCareless(int payment) => payment % 11 == 0;

    public void Handle(Send send, ActorContext context)
    {
        context.Tell<Payee>(send.To, new Take(send.Number));
        State = State.With(send.Number);
    }

    public async Task Handle(Pay pay, ActorContext context)
    {
        if (pay.Number % 2 == 0 && await context.Get<Payee>(pay.To).AskAsync(new HasTaken(pay.Number)).ConfigureAwait(true))
            State = State with { Misled = pay.Number };

        // The calls of a second run may begin in another order.
        int[] values = pay.Number % 4 != 1 ? [] : market.NextPrice() % 2 == 0 ? [1, 2] : [2, 1];
        var echoes = values.Select(value => context.Get<Payee>(pay.To).AskAsync(new Echo(value)));
        if (!(await Task.WhenAll(echoes).ConfigureAwait(true)).SequenceEqual(values)) State = State with { Misled = pay.Number };
        var price = IsCareless(pay.Number)
            ? market.NextPrice()
            : await context.Once("price", market.NextPrice).ConfigureAwait(true);

        // A command that came between two runs would change the count.
        var take = new Take(pay.Number, context.NewGuid(), price + context.UtcNow.Millisecond + State.Payments.Count);
        await (pay.Via is { } via
            ? context.Get<Payer>(via).TellAsync(pay with { Via = null, Work = pay.Work / 2 })
            : context.Get<Payee>(pay.To).TellAsync(take)).ConfigureAwait(true);
#pragma warning disable RS0030 // The time is that of the simulation.
        await Task.Delay(pay.Work, time, context.CancellationToken).ConfigureAwait(true);
#pragma warning restore RS0030
        State = pay.Via is null ? State.With(take) : State.With(pay.Number);
    }
}

/// <summary>The last actor of a payment.</summary>
internal sealed class Payee : ReplicatedActor<Ledger>
{
    public void Handle(Take take) => State = State.With(take);

    public int Handle(Echo echo) => echo.Value;

    public bool Handle(HasTaken query) => State.Payments.Contains(query.Number);

    public int Handle(CountPayments _) => State.Payments.Count;
}
