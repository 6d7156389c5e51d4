using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.Hosting;

namespace Raft.Releases.Shop;

[JsonDerivedType(typeof(Book), "book")]
[JsonDerivedType(typeof(Reverse), "reverse")]
internal abstract record Booking;

internal sealed record Book(string Account, decimal Amount, string? Text = null, bool IsFinal = true) : Booking;

internal sealed record Reverse : Booking;

internal sealed class LedgerState
{
    public SortedDictionary<string, decimal> Balances { get; } = new(StringComparer.Ordinal);
    public Stack<Book> Bookings { get; } = new();
}

/// <summary>A typed state machine. A command returns the number of bookings, and a query the whole state.</summary>
internal sealed class Ledger : RaftStateMachine<LedgerState, Booking, int, string, string>
{
    protected override int Apply(CommandContext context, Booking command)
    {
        if (command is Book book)
        {
            State.Bookings.Push(book);
            State.Balances[book.Account] = State.Balances.GetValueOrDefault(book.Account) + book.Amount;
        }
        else if (State.Bookings.TryPop(out var last))
        {
            State.Balances[last.Account] -= last.Amount;
        }

        return State.Bookings.Count;
    }

    protected override string Query(string query) => $"{string.Join(", ", State.Balances)} | {string.Join(", ", State.Bookings)}";
}
