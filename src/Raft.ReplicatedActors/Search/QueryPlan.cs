using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>What the steps of a <see cref="StateQuery{TActor, TState}"/> have said so far. It never changes.</summary>
/// <param name="Client">The client.</param>
/// <param name="Actor">The class or the interface of the actors.</param>
/// <param name="Refer">Returns the actor with a name.</param>
/// <param name="Search">What the groups are asked.</param>
internal sealed record QueryPlan<TActor, TState>(IActorClient Client, Type Actor, Func<string, TActor> Refer, SearchStates Search)
{
    public Func<TState, bool>? Predicate { get; init; }

    public long Budget { get; init; } = 100_000;

    public int? Limit { get; init; }

    public QueryPlan<TActor, TState> With(Action<SearchStates> change)
    {
        var search = Search.Clone();
        change(search);
        return this with { Search = search };
    }

    /// <summary>Returns the plan for a step that must not follow a limit, because it would apply before it.</summary>
    public QueryPlan<TActor, TState> BeforeLimit(string step) =>
        Limit is null ? this : throw new InvalidOperationException($"{step} can't follow Take.");

    public ValueTask<IKindStates> OpenAsync(CancellationToken cancellationToken) => Client is IStateSource source
        ? source.StatesOfAsync(Actor, typeof(TState), cancellationToken)
        : throw new NotSupportedException($"{Client.GetType().Name} can't search: use the service's client, or the test host.");
}
