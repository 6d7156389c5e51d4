using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Searches, exports, imports and checks states for operators, by the names of their kinds. Like all of <see
/// cref="ActorInspector"/>, it passes no <see cref="IActorFilter"/>: whoever offers it must guard it. Thread-safe.
/// </summary>
/// <remarks>
/// Each method throws an <see cref="ActorDefinitionException"/> if the program has no such kind, and otherwise what a
/// <see cref="StateQuery{TActor, TState}"/> throws.
/// </remarks>
public sealed class StateInspector
{
    private const int MaxProblems = 100;
    private const int PageBytes = 4 << 20;

    private readonly ActorCatalog _catalog;
    private readonly Router _router;

    internal StateInspector(ActorCatalog catalog, Router router) => (_catalog, _router) = (catalog, router);

    /// <summary>Gets one page of a search. It ends early at 4 MiB.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="search">The search.</param>
    /// <param name="after">The continuation of the page before; null for the first page.</param>
    /// <param name="limit">The maximum number of actors, from 1 to <see cref="ActorInspector.MaxPage"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The index, a value or the continuation is wrong.</exception>
    public async Task<MatchPage> SearchAsync(
        string kind, StateSearch search, string? after = null, int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ActorInspector.MaxPage);
        var request = Continuations.Resume(RequestOf(kind, search), kind, after);
        if (request.IsBackward) throw new ArgumentException("This search only goes forward: pass what its last page returned.");
        (request.Limit, request.OmitsRows) = (limit + 1, true);
        var (actors, last, bytes) = (new List<MatchedActor>(), default(StateMatch), 0L);
        var (states, versions) = (StatesOf(kind), _catalog.Shapes.StatesOf(KindOf(kind)));
        await foreach (var match in states.FindAsync(request, cancellationToken).ConfigureAwait(false))
        {
            if (actors.Count == limit || bytes >= PageBytes)
                return new MatchPage(actors, Continuations.After(request, kind, last));
            if (match.Found.Problem.Length > 0) throw new ActorFailedException(ProblemOf(kind, match));
            actors.Add(Shown(states, versions, match));
            (last, bytes) = (match, bytes + match.Found.State.Length + (actors[^1].ReadableState?.Length ?? 0));
        }

        return new MatchPage(actors, Next: null);
    }

    /// <summary>Counts the actors that a search finds.</summary>
    /// <exception cref="ArgumentException">The index or a value is wrong.</exception>
    public async Task<long> CountAsync(string kind, StateSearch search, CancellationToken cancellationToken = default) =>
        (await StatesOf(kind).TotalAsync(RequestOf(kind, search), SearchMode.Count, cancellationToken).ConfigureAwait(false))
        .Count;

    /// <summary>
    /// Gets the states of a kind as this build reads them, in the order of the names. Each is whole, but they are not of one
    /// moment, and reminders, events and messages are left out: this is not a backup.
    /// </summary>
    /// <param name="kind">The kind.</param>
    /// <param name="prefix">The start of the names; empty for all.</param>
    /// <param name="after">The last name that the caller has; empty to begin with the first.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async IAsyncEnumerable<ExportedActor> ExportAsync(
        string kind, string prefix = "", string after = "",
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var (states, lines) = (StatesOf(kind), new StateLines(_catalog, KindOf(kind)));
        var matches = states.FindAsync(new SearchStates { Prefix = prefix, After = after }, cancellationToken);
        await foreach (var match in matches.ConfigureAwait(false))
            yield return new ExportedActor(match.Found.Name, lines.Write(match.Found.Name, states.Rewrite(match)));
    }

    /// <summary>
    /// Gives actors the states of JSON lines, without running their handlers. All lines are read and checked first, so pass a
    /// large file in parts. If it fails after that, some actors may have their states; it can be repeated.
    /// </summary>
    /// <exception cref="FormatException">A line is wrong. Nothing has changed.</exception>
    /// <exception cref="ArgumentException">The kind is one of workflows. Nothing has changed.</exception>
    public async Task<ImportResult> ImportAsync(
        string kind, IEnumerable<string> lines, ImportOptions? options = null, CancellationToken cancellationToken = default) =>
        await new StateImporter(_catalog, _router, KindOf(kind), options ?? new()).ImportAsync(lines, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// Has the leaders compute the indexed values of a kind again, and compares the rows of its indexes with them.
    /// </summary>
    /// <param name="kind">The kind.</param>
    /// <param name="limit">The maximum number of actors, and of rows in each index.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<IndexCheck> CheckIndexesAsync(
        string kind, long limit = long.MaxValue, CancellationToken cancellationToken = default)
    {
        var (actors, isComplete, problems) = (0L, true, new List<string>());
        foreach (var index in _catalog.Shapes.IndexesOf(KindOf(kind)).All.Select(index => index.Name).Prepend(""))
        {
            var (search, read) = (new SearchStates { Index = index, Mode = SearchMode.Check, OmitsRows = true }, 0L);
            await foreach (var match in StatesOf(kind).FindAsync(search, cancellationToken).ConfigureAwait(false))
            {
                isComplete &= read < limit;
                if (read++ >= limit) break;
                if (index.Length == 0) actors++;
                if (match.Found.Problem.Length > 0 && problems.Count < MaxProblems) problems.Add(ProblemOf(kind, match));
            }
        }

        return new IndexCheck(actors, isComplete, problems);
    }

    /// <summary>Only a node can rewrite a state that has rows, and it does so for a migration.</summary>
    private static MatchedActor Shown(KindStates states, StateVersions versions, StateMatch match)
    {
        var (state, shape) = CollectionHandle.MayBeIn(match.Found.State.Span)
            ? (match.Found.State.Memory, match.Found.Shape)
            : (states.Rewrite(match), versions.Current.Id);
        return new MatchedActor(match.Found.Name, state) { ReadableState = EnumNames.In(state, versions, shape) };
    }

    private static string ProblemOf(string kind, StateMatch match) =>
        $"{ActorKey.Of(kind, match.Found.Name)}: {match.Found.Problem}";

    private ActorKind KindOf(string name) => _catalog.Find(name) ?? throw new ActorDefinitionException(
        $"This build has no actors of the kind {name}. It has "
        + $"{string.Join(", ", _catalog.Kinds.Select(kind => kind.Name).Order(StringComparer.Ordinal))}.");

    private KindStates StatesOf(string kind) => new(_router, _catalog.Shapes.StatesOf(KindOf(kind))) { NeedsMigration = true };

    private SearchStates RequestOf(string kind, StateSearch search)
    {
        var request = search.ToRequest();
        if (search.Index.Length == 0)
            return request is { Equal: [], Bounds: [], Choices: null }
                ? request
                : throw new ArgumentException("Name the index of those values.");
        var index = _catalog.Shapes.IndexesOf(KindOf(kind)).Named(search.Index);
        request.Index = index.Name;
        OperatorSearch.RequireMembers(index, search);
        OperatorSearch.Translate(index, request);
        return request;
    }
}
