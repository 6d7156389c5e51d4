using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Simulation.Travelling;

/// <summary>The numbers of the legs that a desk has booked, and, negated, of those that it has released.</summary>
internal sealed record Bookings
{
    public IReadOnlyList<int> Legs { get; init; } = [];
}

internal sealed record Book(int Leg, bool IsRefused = false) : ICommand<int>;

/// <summary>Books at another desk, which a failure of this handler does not undo, and then here.</summary>
internal sealed record BookThrough(int Leg, string Other, bool IsRefused) : ICommand<int>;

/// <summary>Books at another desk and here, or nowhere.</summary>
internal sealed record BookBoth(int Leg, string Other, bool IsRefused) : ICommand<int>;

internal sealed record CountBookings(int Leg) : IQuery<int>;

/// <summary>Starts a trip and sends it some notes.</summary>
internal sealed record Arrange(string Trip, Ticket Ticket, int Notes) : ICommand;

/// <summary>An actor that trips call. It recognises no repetition, so a command that takes effect twice shows.</summary>
internal sealed class Desk(Provider provider, TimeProvider time) : ReplicatedActor<Bookings>
{
    public int Handle(Book book) => Add(book.Leg, book.IsRefused);

    public async Task<int> Handle(BookThrough book, ActorContext context)
    {
        await context.Get<Desk>(book.Other).AskAsync(new Book(book.Leg, book.IsRefused)).ConfigureAwait(true);
#pragma warning disable RS0030 // The time is that of the simulation.
        await Task.Delay(TimeSpan.FromMilliseconds(book.Leg % 100), time, context.CancellationToken).ConfigureAwait(true);
#pragma warning restore RS0030
        return Add(book.Leg, isRefused: false);
    }

    [Transaction]
    public async Task<int> Handle(BookBoth book, ActorContext context)
    {
        await context.Get<Desk>(book.Other).AskAsync(new Book(book.Leg)).ConfigureAwait(true);
        return Add(book.Leg, book.IsRefused);
    }

    public int Handle(CountBookings count) => State.Legs.Count(leg => leg == count.Leg);

    public async Task Handle(Arrange arrange)
    {
        var trip = Context.GetWorkflow<Trip>(arrange.Trip);
        await trip.StartAsync(arrange.Ticket).ConfigureAwait(true);
        for (var number = 1; number <= arrange.Notes; number++)
            await trip.SignalAsync(new Note(IsOfDesk: true, number)).ConfigureAwait(true);
    }

    private int Add(int leg, bool isRefused)
    {
        if (provider.Fails(leg)) throw new IOException("The desk is out of order.");
        if (isRefused) throw new ActorRefusedException($"Leg {leg} is sold out.");
        State = new Bookings { Legs = [.. State.Legs, leg] };
        return leg;
    }
}
