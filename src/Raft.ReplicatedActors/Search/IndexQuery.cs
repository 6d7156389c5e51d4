using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>Actors in the order of an index. Bounds can be combined, and leave out null.</summary>
/// <typeparam name="TActor">A reference to an actor.</typeparam>
/// <typeparam name="TState">The type of the states.</typeparam>
/// <typeparam name="TValue">The type of the index's values.</typeparam>
public sealed class IndexQuery<TActor, TState, TValue> : StateQuery<TActor, TState>
{
    internal IndexQuery(QueryPlan<TActor, TState> plan)
        : base(plan)
    {
    }

    /// <summary>Keeps the actors with a value, which may be null.</summary>
    public StateQuery<TActor, TState> Is(TValue value) => Fix<TValue>(value);

    /// <summary>Keeps the actors with one of up to 1,000 values, in the order of the index.</summary>
    public StateQuery<TActor, TState> In(params IEnumerable<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(values);
        var choices = new SearchChoices { All = { values.Select(value => new SearchBound { Values = { PartsOf(value) } }) } };
        return Plan.Search.Bounds.Count == 0
            ? new(Plan.With(search => search.Choices = choices))
            : throw new InvalidOperationException("In can't follow a bound.");
    }

    /// <summary>Keeps the higher values.</summary>
    public IndexQuery<TActor, TState, TValue> Above(TValue value) => Bound(BoundKind.Above, value);

    /// <summary>Keeps a value and the higher ones.</summary>
    public IndexQuery<TActor, TState, TValue> AtLeast(TValue value) => Bound(BoundKind.AtLeast, value);

    /// <summary>Keeps the lower values.</summary>
    public IndexQuery<TActor, TState, TValue> Below(TValue value) => Bound(BoundKind.Below, value);

    /// <summary>Keeps a value and the lower ones.</summary>
    public IndexQuery<TActor, TState, TValue> AtMost(TValue value) => Bound(BoundKind.AtMost, value);

    internal IndexQuery<TActor, TState, TRest> Fix<TRest>(object? value) => Plan.Search.Bounds.Count == 0
        ? new(Plan.With(search => search.Equal.Add(PartsOf(value))))
        : throw new InvalidOperationException("Is and For can't follow a bound.");

    internal IndexQuery<TActor, TState, TValue> Bound(BoundKind kind, object? value) =>
        new(Plan.With(search => search.Bounds.Add(new SearchBound { Kind = kind, Values = { PartsOf(value) } })));

    private static IEnumerable<SearchValue> PartsOf(object? value) =>
        value is ITuple tuple ? Enumerable.Range(0, tuple.Length).Select(part => StateSearch.ValueOf(tuple[part]))
        : value is null && Nullable.GetUnderlyingType(typeof(TValue)) is { IsGenericType: true } absent
            ? absent.GenericTypeArguments.Select(_ => new SearchValue())
        : [StateSearch.ValueOf(value)];
}
