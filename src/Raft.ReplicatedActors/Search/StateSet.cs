using System.Linq.Expressions;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>The actors of a class, in the ordinal order of their names.</summary>
/// <inheritdoc cref="StateQuery{TActor, TState}" path="/typeparam"/>
public sealed class StateSet<TActor, TState> : StateQuery<TActor, TState>
{
    internal StateSet(IActorClient client, Type actor, Func<string, TActor> refer, string prefix)
        : base(new QueryPlan<TActor, TState>(client, actor, refer, new SearchStates { Prefix = prefix }))
    {
    }

    /// <summary>Orders the actors by an index, with null first, and those with equal values by their names.</summary>
    /// <param name="member">A member of the state that is <see cref="IndexedAttribute">indexed</see>.</param>
    /// <exception cref="ActorDefinitionException">It is not such a member.</exception>
    public IndexQuery<TActor, TState, TValue> By<TValue>(Expression<Func<TState, TValue>> member) =>
        ByIndex<TValue>(member, hasElements: false);

    /// <summary>
    /// Orders the actors by the elements of an indexed collection. Each comes once, at its first element that matches.
    /// </summary>
    /// <inheritdoc cref="By" path="/*[not(self::summary)]"/>
    public IndexQuery<TActor, TState, TValue> ByEach<TValue>(Expression<Func<TState, IEnumerable<TValue>?>> member) =>
        ByIndex<TValue>(member, hasElements: true);

    private IndexQuery<TActor, TState, TValue> ByIndex<TValue>(LambdaExpression member, bool hasElements)
    {
        var body = hasElements && member.Body is UnaryExpression { NodeType: ExpressionType.Convert } boxed
            ? boxed.Operand
            : member.Body;
        if (body is not MemberExpression { Expression: ParameterExpression, Member.Name: var name }
            || !IndexedAttribute.In(typeof(TState)).ContainsKey(name))
            throw new ActorDefinitionException(
                $"{body} is not an index: put [Indexed] on a member of {typeof(TState).Name} itself, which may be computed, or "
                + "scan with Where.");
        return hasElements == (body.Type != typeof(string) && body.Type.IsAssignableTo(typeof(System.Collections.IEnumerable)))
            ? new IndexQuery<TActor, TState, TValue>(Plan.With(search => search.Index = name))
            : throw new ActorDefinitionException($"Search {typeof(TState).Name}.{name} with {(hasElements ? "By" : "ByEach")}.");
    }
}
