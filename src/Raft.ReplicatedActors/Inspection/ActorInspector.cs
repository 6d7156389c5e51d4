using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Shows operators the replicated actors of a service: kinds, calls, the busiest actors, and the state of each. Injectable like
/// <see cref="IActorClient"/>. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var account = await inspector.FindAsync("Account", "ann");
/// </code>
/// </example>
public sealed class ActorInspector
{
    /// <summary>The maximum number of actors in a page.</summary>
    public const int MaxPage = 1000;

    private const int MaxBusiest = 10;

    private readonly ActorCatalog _catalog;
    private readonly IReadOnlyList<string> _names;
    private readonly Router _router;
    private readonly KnownKinds _kinds;
    private readonly AskActivity _ask;
    private readonly Func<CancellationToken, Task<IReadOnlyList<ProcessCalls>>> _calls;

    /// <param name="catalog">The program's actors.</param>
    /// <param name="names">The names of the first groups.</param>
    /// <param name="router">Reaches the groups.</param>
    /// <param name="calls">Returns the calls of the processes that answer.</param>
    /// <param name="ask">Asks the processes about their handlers.</param>
    internal ActorInspector(
        ActorCatalog catalog,
        IReadOnlyList<string> names,
        Router router,
        Func<CancellationToken, Task<IReadOnlyList<ProcessCalls>>> calls,
        AskActivity ask)
    {
        (_catalog, _names, _router, _calls, _ask) = (catalog, names, router, calls, ask);
        _kinds = new KnownKinds(catalog, router);
    }

    /// <summary>The messages and reminders whose handlers have failed.</summary>
    public FailedMessages Messages => new(_catalog, _router) { NameOfSilent = IsPartial ? _names.NameOf : null };

    /// <summary>Lists, shows, resumes, cancels and terminates workflows.</summary>
    public WorkflowInspector Workflows => new(_catalog, _router);

    /// <summary>Searches, exports, imports and checks the actors' states.</summary>
    public StateInspector States => new(_catalog, _router);

    private bool IsPartial { get; init; }

    private ActivityInspector Activity => new(_names, _router, _ask);

    /// <summary>
    /// Returns an inspector whose lists of actors and failed messages don't fail when a group gives no answer within four
    /// seconds. They leave it out and name it in <c>SilentGroups</c>; check that on every page.
    /// </summary>
    public ActorInspector WithPartialLists() => new(_catalog, _names, _router, _calls, _ask) { IsPartial = true };

    /// <summary>
    /// Gets all kinds of actors and the busiest actors, as this process's nodes see them; and the calls of all processes that
    /// answer within a second. It leaves out and names the groups of which no replica answers within four seconds.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">No group answers.</exception>
    public async Task<ActorsOverview> GetOverviewAsync(CancellationToken cancellationToken = default)
    {
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        var asked = _calls(cancellationToken);
        int[] numbers = [.. _router.Owners];
        var answers = await GroupPoll.AskAsync(numbers, _kinds.DescribeAsync, cancellationToken).ConfigureAwait(false);
        var byNumber = numbers.Zip(answers).Where(one => one.Second is not null)
            .ToDictionary(one => one.First, one => one.Second!);
        GroupOverview[] groups = [.. answers.OfType<GroupOverview>()];
        string[] names = [.. numbers.Where((_, i) => answers[i] is not null).Select(_names.NameOf)];
        string[] silent = [.. numbers.Where((_, i) => answers[i] is null).Select(_names.NameOf)];
        if (groups.Length == 0) throw new RaftUnavailableException($"No replica of {string.Join(", ", silent)} answers.");
        var processes = await asked.ConfigureAwait(false);
        var kinds = groups.SelectMany(group => group.Kinds).ToLookup(kind => kind.Kind, StringComparer.Ordinal);
        var calls = processes.SelectMany(process => process.Kinds).ToLookup(kind => kind.Kind, StringComparer.Ordinal);
        var failed = groups.SelectMany(group => group.Inboxes).ToLookup(kind => kind.Kind, StringComparer.Ordinal);
        var busiest = groups.SelectMany((group, i) => group.Busiest.Select(actor => BusyActor.Of(actor, names[i])));
        return new ActorsOverview(
            [
                .. _kinds.In(groups).Select(name => KindOverview.Of(name, [.. kinds[name]], [.. calls[name]], [.. failed[name]]))
                    .Select(kind => kind with { IsWorkflow = _catalog.Find(kind.Name)?.IsWorkflow == true })
                    .Select(kind => DerivedOverview.Completed(kind, _catalog, byNumber)),
            ],
            [
                .. busiest.OrderByDescending(actor => actor.CommandsPerMinute)
                    .ThenBy(actor => actor.Name, StringComparer.Ordinal)
                    .Take(MaxBusiest),
            ],
            [.. processes.Select(process => process.Node).Order(StringComparer.Ordinal)])
        {
            Misread = [.. groups.SelectMany(group => group.Misread).Distinct().Order(StringComparer.Ordinal)],
            AwaitingUpgrade = [.. names.Where((_, group) => groups[group].Format < Formats.Latest)],
            SilentGroups = silent,
        };
    }

    /// <summary>
    /// Gets the oldest running commands with what holds them up, from the leaders that answer within a second. It wakes no
    /// hibernating group.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">The process does not know its groups yet.</exception>
    public async Task<RunningCommands> GetRunningAsync(CancellationToken cancellationToken = default)
    {
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        return await Activity.GetRunningAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Gets the rate, failures and duration of each method over the last five minutes, from the processes that answer within a
    /// second. It wakes no hibernating group.
    /// </summary>
    /// <inheritdoc cref="GetRunningAsync"/>
    public async Task<MethodsOverview> GetMethodsAsync(CancellationToken cancellationToken = default)
    {
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        return await Activity.GetMethodsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists actors of a kind by their names, as this process's nodes see them.</summary>
    /// <param name="kind">The kind: the name of the actors' class, or its <see cref="StoredNameAttribute"/>.</param>
    /// <param name="prefix">The start of the names; empty for all.</param>
    /// <param name="after">The last name of the previous page; empty for the first page.</param>
    /// <param name="limit">The maximum number of actors in the page, from 1 to <see cref="MaxPage"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ActorDefinitionException">There is no such kind.</exception>
    /// <exception cref="RaftClientException">A group does not answer; see <see cref="WithPartialLists"/>.</exception>
    public async Task<ActorPage> ListAsync(
        string kind, string prefix = "", string after = "", int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, MaxPage);
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);

        // One more tells whether there is another page.
        var list = new ListActors { Kind = kind, Prefix = prefix, After = after, Limit = limit + 1, FollowsMoves = true };
        async Task<(ActorList, GroupSlots?)> ListInAsync(int group, CancellationToken stop)
        {
            var actors = await _router.ClientOf(group)
                .AskAsync(new ActorQuery { List = list }, ActorList.Parser, ReadConsistency.Stale, stop).ConfigureAwait(false);
            return (actors, actors.Slots);
        }

        var (answers, silent) = await _router
            .ListAsync([SlotRange.All(_router.Groups)], ListInAsync, IsPartial, cancellationToken)
            .ConfigureAwait(false);
        var found = answers
            .SelectMany(one => one.Answer.Actors
                .Select(actor => new ListedActor(actor.Name, _names.NameOf(one.Group), actor.Bytes)))
            .DistinctBy(actor => actor.Name)
            .OrderBy(actor => actor.Name, StringComparer.Ordinal)
            .Take(limit + 1)
            .ToArray();
        if (found.Length + silent.Length == 0) await _kinds.RequireAsync(kind, cancellationToken).ConfigureAwait(false);
        var next = found.Length > limit ? found[limit - 1].Name : null;
        return new ActorPage([.. found.Take(limit)], next) { SilentGroups = [.. silent.Select(_names.NameOf)] };
    }

    /// <summary>Finds an actor with its state, the command that it runs, and its newest commands.</summary>
    /// <param name="kind">The kind: the name of the actor's class, or its <see cref="StoredNameAttribute"/>.</param>
    /// <param name="name">The actor's name.</param>
    /// <param name="consistency">
    /// How recent the state must be. With <see cref="ReadConsistency.Stale"/> this process's node answers, even if there is no
    /// leader.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>
    /// The actor. If it does not exist, it has no state; if it was deleted recently, it still has its commands.
    /// </returns>
    /// <exception cref="ActorDefinitionException">There is no such kind.</exception>
    /// <exception cref="RaftClientException">No node answered.</exception>
    public async Task<InspectedActor> FindAsync(
        string kind,
        string name,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        var slot = _catalog.SlotOf(kind, name);
        var query = new ActorQuery { Describe = new DescribeActor { Kind = kind, Name = name } };
        var (group, answered) = await _router.LocateAsync(slot, query, consistency, cancellationToken).ConfigureAwait(false);
        var description = ActorDescription.Parser.ParseFrom(answered.Answer.Span);
        var actor = InspectedActor.Of(kind, name, _names.NameOf(group), answered.AppliedIndex, description);
        if (actor.State is null) await _kinds.RequireAsync(kind, cancellationToken).ConfigureAwait(false);
        if (actor.State is { } state && _catalog.Find(kind) is { } known)
            actor = actor with { ReadableState = EnumNames.In(state, _catalog.Shapes.StatesOf(known), description.Shape) };
        actor = actor with { IsWorkflow = _catalog.Find(kind)?.IsWorkflow == true };
        return await Activity.CompleteAsync(actor, group, cancellationToken).ConfigureAwait(false);
    }
}
