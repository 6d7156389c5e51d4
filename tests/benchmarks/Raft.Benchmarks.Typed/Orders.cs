using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>An order without an index.</summary>
internal interface IPlainOrder : IActor
{
    /// <summary>Creates or changes the order with this number.</summary>
    Task Change(int number);
}

/// <summary>An order with two indexes.</summary>
internal interface IIndexedOrder : IActor
{
    /// <inheritdoc cref="IPlainOrder.Change"/>
    Task Change(int number);
}

/// <summary>A state that follows from the order's number and the count of its changes, so that a reader can check it.</summary>
internal sealed record OrderState(int Changes = 0, decimal Total = 0, DateTime Due = default, string Note = "")
{
    /// <summary>Odd factors scatter the totals, and give each new order another one.</summary>
    public static decimal TotalOf(int number, int changes) =>
        unchecked(((uint)number * 2_654_435_761) + ((uint)changes * 2_246_822_519)) / 100m;

    public static DateTime DueOf(int number, int changes) => DateTime.UnixEpoch.AddSeconds(number).AddHours(changes);

    public static OrderState Of(int number, int changes) =>
        new(changes, TotalOf(number, changes), DueOf(number, changes), Filler.Of(number));
}

/// <summary>The same document with two indexes.</summary>
internal sealed record IndexedOrderState(
    int Changes = 0, [Indexed] decimal Total = 0, [Indexed] DateTime Due = default, string Note = "")
{
    public static IndexedOrderState Of(int number, int changes) =>
        new(changes, OrderState.TotalOf(number, changes), OrderState.DueOf(number, changes), Filler.Of(number));
}

internal sealed class PlainOrder : ReplicatedActor<OrderState>, IPlainOrder
{
    public async Task Change(int number) => State = OrderState.Of(number, State.Changes + 1);
}

internal sealed class IndexedOrder : ReplicatedActor<IndexedOrderState>, IIndexedOrder
{
    public async Task Change(int number) => State = IndexedOrderState.Of(number, State.Changes + 1);
}
