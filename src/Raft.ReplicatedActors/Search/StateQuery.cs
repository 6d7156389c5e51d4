using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>
/// A search for actors. Each step returns another one, and nothing is sent until it is enumerated, counted or paged. It sees
/// every command that was answered before it began, and finds each actor that keeps its indexed value meanwhile. It is not a
/// snapshot: an actor whose value changes during the search may be missing. Thread-safe.
/// </summary>
/// <remarks>
/// A search waits for an index that is being built, and throws a <see cref="RaftUnavailableException"/> with the progress after
/// the client's timeout. It throws an <see cref="ActorFailedException"/> if this build can't read or index a state.
/// </remarks>
/// <typeparam name="TActor">A reference to an actor.</typeparam>
/// <typeparam name="TState">The type of the states.</typeparam>
public class StateQuery<TActor, TState> : IAsyncEnumerable<FoundActor<TActor, TState>>
{
    private const int MaxPage = 10_000;

    internal StateQuery(QueryPlan<TActor, TState> plan) => Plan = plan;

    internal QueryPlan<TActor, TState> Plan { get; }

    /// <summary>Begins with the highest value.</summary>
    public StateQuery<TActor, TState> Descending() =>
        new(Plan.BeforeLimit(nameof(Descending)).With(search => search.IsDescending = true));

    /// <summary>Keeps the states that pass a test. It runs in this process, on each state that the other steps find.</summary>
    public StateQuery<TActor, TState> Where(Func<TState, bool> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        var earlier = Plan.BeforeLimit(nameof(Where)).Predicate;
        return new(Plan with { Predicate = earlier is null ? predicate : state => earlier(state) && predicate(state) });
    }

    /// <summary>
    /// Sets how many states <see cref="Where"/> may test; 100,000 by default. A page ends there, as soon as it has an
    /// actor. An enumeration or a count throws an <see cref="ActorRefusedException"/>.
    /// </summary>
    public StateQuery<TActor, TState> WithBudget(long states)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(states);
        return new(Plan with { Budget = states });
    }

    /// <summary>Leaves out the elements of stored collections. Their counts remain, and reading an element throws.</summary>
    public StateQuery<TActor, TState> WithoutRows() => new(Plan.With(search => search.OmitsRows = true));

    /// <summary>Ends after a number of actors.</summary>
    public StateQuery<TActor, TState> Take(int count) =>
        new(Plan with { Limit = Math.Clamp(count, 0, Plan.Limit ?? int.MaxValue) });

    /// <summary>Counts the actors. Without <see cref="Where"/> or <see cref="Take"/>, no state leaves its node.</summary>
    public async Task<long> CountAsync(CancellationToken cancellationToken = default)
    {
        if (Plan is not { Predicate: null, Limit: null })
            return await this.LongCountAsync(cancellationToken).ConfigureAwait(false);
        var states = await Plan.OpenAsync(cancellationToken).ConfigureAwait(false);
        return (await states.TotalAsync(Plan.Search, SearchMode.Count, cancellationToken).ConfigureAwait(false)).Count;
    }

    /// <summary>Gets one page. Any process can go on from it, at any later time.</summary>
    /// <param name="size">The maximum number of actors, from 1 to 10,000. A page of large states has fewer.</param>
    /// <param name="continuation">What a neighbouring page has for it; null for the first page.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The continuation is of another search, or a deploy has changed the index.</exception>
    public async Task<SearchPage<TActor, TState>> PageAsync(
        int size, string? continuation = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(size);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, MaxPage);
        var states = await Plan.BeforeLimit(nameof(PageAsync)).OpenAsync(cancellationToken).ConfigureAwait(false);
        var search = Continuations.Resume(Plan.Search, states.Kind, continuation);
        search.Limit = size + 1;
        var (items, tested, hasMore) = (new List<FoundActor<TActor, TState>>(), 0L, false);
        StateMatch? first = null, last = null;
        using var memory = new PageMemory(states.Heap);
        await foreach (var match in states.FindAsync(search, cancellationToken).ConfigureAwait(false))
        {
            // The caller can read a continuation, so it names only an actor that the caller has got.
            hasMore = (ExceedsBudget(++tested) && items.Count > 0) || (items.Count == size && Plan.Predicate is null);
            if (hasMore |= memory.IsFull) break;
            var before = states.Heap.Allocated;
            if (Accept(states, match) is not { } found) continue;
            if (hasMore = items.Count == size) break;
            memory.Add(match.Found.State.Length, states.Heap.Allocated - before);
            items.Add(found);
            (first, last) = (first ?? match, match);
        }

        var onward = hasMore ? Continuations.After(search, states.Kind, last, search.IsBackward) : null;
        var back = search.After.Length > 0 ? Continuations.After(search, states.Kind, first, !search.IsBackward) : null;
        if (search.IsBackward) items.Reverse();
        return search.IsBackward ? new(items, back) { Previous = onward } : new(items, onward) { Previous = back };
    }

    /// <summary>Gets the actors as they are needed. None comes twice, even if the loop changes its indexed value.</summary>
    public async IAsyncEnumerator<FoundActor<TActor, TState>> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        var (left, tested) = (Plan.Limit ?? long.MaxValue, 0L);
        if (left == 0) yield break;
        var states = await Plan.OpenAsync(cancellationToken).ConfigureAwait(false);
        var search = new SearchStates(Plan.Search) { Limit = Plan.Limit ?? 0 };
        await foreach (var match in states.FindAsync(search, cancellationToken).ConfigureAwait(false))
        {
            if (ExceedsBudget(++tested))
                throw new ActorRefusedException(
                    $"The scan of {Plan.Actor.Name} has tested {Plan.Budget} states, and there are more: narrow it by an index, "
                    + "read it with PageAsync, or allow more with WithBudget.");
            if (Accept(states, match) is not { } found) continue;
            yield return found;
            if (--left == 0) yield break;
        }
    }

    private bool ExceedsBudget(long tested) => Plan.Predicate is not null && tested > Plan.Budget;

    private FoundActor<TActor, TState>? Accept(IKindStates states, StateMatch match)
    {
        var (name, state) = (match.Found.Name, Read(states, match));
        return Plan.Predicate?.Invoke(state) == false ? null : new(Plan.Refer(name), state) { Name = name };
    }

    /// <summary>The message of an exception may reach a user whom the predicate would have kept from the actor.</summary>
    private TState Read(IKindStates states, StateMatch match)
    {
        try
        {
            return (TState)states.Read(match)!;
        }
        catch (ActorFailedException e) when (Plan.Predicate is not null)
        {
            throw new ActorFailedException($"A state of {Plan.Actor.Name} can't be read; the inner exception says which.", e);
        }
    }
}
