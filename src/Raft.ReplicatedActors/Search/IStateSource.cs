using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>A client that can search.</summary>
internal interface IStateSource
{
    /// <exception cref="ActorDefinitionException">There are no such actors, or they have another type of state.</exception>
    ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken);
}

/// <summary>The states of one kind, in all groups.</summary>
internal interface IKindStates
{
    string Kind { get; }

    HeapBudget Heap { get; }

    /// <summary>
    /// Returns all matches, as they are needed. The limit of the search says only how many that are likely to be.
    /// </summary>
    IAsyncEnumerable<StateMatch> FindAsync(SearchStates search, CancellationToken cancellationToken);

    Task<SearchTotals> TotalAsync(SearchStates search, SearchMode mode, CancellationToken cancellationToken);

    /// <exception cref="ActorFailedException">This build can't read the state.</exception>
    object? Read(StateMatch match);
}

/// <summary>An actor that a search has found, and the page that has brought it.</summary>
internal readonly record struct StateMatch(FoundState Found, StatePage Page);

/// <summary>The number of a search's actors, and the sum of their exact or floating-point values.</summary>
internal readonly record struct SearchTotals(long Count, decimal Sum, double RealSum);
