using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors.Search;

/// <summary>An actor that a search has found.</summary>
/// <typeparam name="TActor">A reference to an actor.</typeparam>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <param name="Actor">The actor.</param>
/// <param name="State">A copy of the state with which it has matched.</param>
public sealed record FoundActor<TActor, TState>([property: JsonIgnore] TActor Actor, TState State)
{
    /// <summary>The actor's name.</summary>
    public required string Name { get; init; }
}

/// <summary>Some of the actors that a search finds.</summary>
/// <typeparam name="TActor">A reference to an actor.</typeparam>
/// <typeparam name="TState">The type of the states.</typeparam>
/// <param name="Items">The actors. With a predicate or large states there may be fewer, although more follow.</param>
/// <param name="Continuation">Gets the next page; null after the last. It has the last item's name and indexed value.</param>
public sealed record SearchPage<TActor, TState>(IReadOnlyList<FoundActor<TActor, TState>> Items, string? Continuation)
{
    /// <summary>Gets the page before, in the place of a continuation; null on the first page.</summary>
    public string? Previous { get; init; }
}
