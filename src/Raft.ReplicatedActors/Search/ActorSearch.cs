using System.Numerics;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Search;

/// <summary>Finds actors by their states.</summary>
/// <example>
/// <code>
/// var orders = actors.States&lt;IOrder, OrderState&gt;();
/// await foreach (var (order, state) in orders.By(o =&gt; o.Total).Above(100).Descending().Take(20)) await order.Review();
/// </code>
/// </example>
public static class ActorSearch
{
    /// <summary>Returns all actors with an interface, with their states. This sends nothing.</summary>
    /// <typeparam name="TActor">The interface.</typeparam>
    /// <typeparam name="TState">The type of the states.</typeparam>
    /// <param name="actors">Sends the queries.</param>
    /// <param name="prefix">The start of the actors' names; empty for all.</param>
    // With a string, a class that implements an interface would make the call ambiguous.
    public static StateSet<TActor, TState> States<TActor, TState>(this IActorClient actors, ReadOnlySpan<char> prefix = default)
        where TActor : IActor => new(actors, typeof(TActor), name => actors.Get<TActor>(name), prefix.ToString());

    /// <summary>Fixes the first member of a tuple. The order and the bounds are then those of the rest.</summary>
    public static IndexQuery<TActor, TState, T2> For<TActor, TState, T1, T2>(
        this IndexQuery<TActor, TState, (T1, T2)> query, T1 first) => query.Fix<T2>(first);

    /// <summary>Fixes the first member of a tuple. The order and the bounds are then those of the rest.</summary>
    public static IndexQuery<TActor, TState, (T2, T3)> For<TActor, TState, T1, T2, T3>(
        this IndexQuery<TActor, TState, (T1, T2, T3)> query, T1 first) => query.Fix<(T2, T3)>(first);

    /// <summary>Fixes the first member of a tuple. The order and the bounds are then those of the rest.</summary>
    public static IndexQuery<TActor, TState, (T2, T3, T4)> For<TActor, TState, T1, T2, T3, T4>(
        this IndexQuery<TActor, TState, (T1, T2, T3, T4)> query, T1 first) => query.Fix<(T2, T3, T4)>(first);

    /// <summary>Keeps the texts with a start, compared ordinally.</summary>
    // The constraint admits both string and string?.
    public static IndexQuery<TActor, TState, TText> StartsWith<TActor, TState, TText>(
        this IndexQuery<TActor, TState, TText> query, string start)
        where TText : IComparable<string>? => query.Bound(BoundKind.StartsWith, start);

    /// <summary>Adds up the indexed numbers, without reading any state.</summary>
    /// <exception cref="OverflowException">The sum does not fit its type.</exception>
    public static Task<TNumber> SumAsync<TActor, TState, TNumber>(
        this IndexQuery<TActor, TState, TNumber> query, CancellationToken cancellationToken = default)
        where TNumber : struct, INumber<TNumber> => SumAsync<TActor, TState, TNumber>(query.Plan, cancellationToken);

    /// <summary>Adds up the indexed numbers that are not null, without reading any state.</summary>
    /// <exception cref="OverflowException">The sum does not fit its type.</exception>
    public static Task<TNumber> SumAsync<TActor, TState, TNumber>(
        this IndexQuery<TActor, TState, TNumber?> query, CancellationToken cancellationToken = default)
        where TNumber : struct, INumber<TNumber> => SumAsync<TActor, TState, TNumber>(query.Plan, cancellationToken);

    private static async Task<TNumber> SumAsync<TActor, TState, TNumber>(QueryPlan<TActor, TState> plan, CancellationToken stop)
        where TNumber : INumber<TNumber>
    {
        var states = await plan.OpenAsync(stop).ConfigureAwait(false);
        var totals = await states.TotalAsync(plan.Search, SearchMode.Sum, stop).ConfigureAwait(false);
        return TNumber.CreateChecked(totals.Sum) + TNumber.CreateChecked(totals.RealSum);
    }
}

/// <summary>Finds actors by their states, as <see cref="ActorSearch"/> does, for classes that handle records.</summary>
public static class ActorClassSearch
{
    /// <summary>Returns all actors of a class, with their states. This sends nothing.</summary>
    public static StateSet<ActorHandle<TActor>, TState> States<TActor, TState>(this IActorClient actors)
        where TActor : ReplicatedActor<TState> => actors.States<TActor, TState>(prefix: "");

    /// <summary>Returns the actors of a class whose names have a start, with their states. This sends nothing.</summary>
    public static StateSet<ActorHandle<TActor>, TState> States<TActor, TState>(this IActorClient actors, string prefix)
        where TActor : ReplicatedActor<TState> => new(actors, typeof(TActor), actors.Get<TActor>, prefix);
}
