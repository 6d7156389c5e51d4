using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Workflows;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Lists, shows, resumes, cancels and terminates workflows: see <see cref="ActorInspector.Workflows"/>. It passes no
/// <see cref="IActorFilter"/>, so whoever offers it must guard it. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var page = await inspector.Workflows.ListAsync(new() { Status = WorkflowStatus.Paused });
/// await inspector.Workflows.ResumeAllAsync("Checkout");
/// </code>
/// </example>
public sealed class WorkflowInspector
{
    /// <summary>The number of orders that are under way at a time.</summary>
    private const int OrdersPerPage = 100;

    /// <summary>How often a history may begin anew while it is read.</summary>
    private const int MaxRestarts = 5;

    private readonly ActorCatalog _catalog;
    private readonly Router _router;

    internal WorkflowInspector(ActorCatalog catalog, Router router) => (_catalog, _router) = (catalog, router);

    private IEnumerable<ActorKind> Kinds => _catalog.Kinds.Where(kind => kind.IsWorkflow);

    /// <summary>
    /// Lists workflows by their start, the newest first. It asks the leader of every group, which reads an index. A workflow
    /// whose status changes meanwhile may be missing.
    /// </summary>
    /// <param name="filter">Which ones; null for all.</param>
    /// <param name="after">The <see cref="WorkflowPage.Next"/> of the previous page; empty for the first page.</param>
    /// <param name="limit">The maximum number of workflows in the page, from 1 to <see cref="ActorInspector.MaxPage"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The status is undefined, or no page has returned this position.</exception>
    /// <exception cref="ActorDefinitionException">This build has no such workflows.</exception>
    /// <exception cref="RaftClientException">A group did not answer.</exception>
    public async Task<WorkflowPage> ListAsync(
        WorkflowFilter? filter = null, string after = "", int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(after);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ActorInspector.MaxPage);
        if (filter?.Status is { } given && !Enum.IsDefined(given))
            throw new ArgumentException($"The status is {given}; use a WorkflowStatus or null.", nameof(filter));
        var kinds = filter?.Kind is { } kind ? [KindOf(kind)] : Kinds;
        var statuses = filter?.Status is { } status ? [status] : Enum.GetValues<WorkflowStatus>();
        return await new WorkflowListing(_catalog, _router, after, limit).ReadAsync(kinds, statuses, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Finds a workflow with the steps of its present run.</summary>
    /// <param name="kind">The name of its class, or that class's <see cref="StoredNameAttribute"/>.</param>
    /// <param name="id">Its id.</param>
    /// <param name="consistency">How recent it must be. <see cref="ReadConsistency.Stale"/> needs no leader.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if it was not started, or has expired.</returns>
    /// <exception cref="ActorDefinitionException">This build has no such workflows.</exception>
    /// <exception cref="RaftClientException">Its group did not answer.</exception>
    public async Task<InspectedWorkflow?> FindAsync(
        string kind,
        string id,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        var known = KindOf(kind);
        ArgumentNullException.ThrowIfNull(id);
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        if (_catalog.FindSlotOf(kind, id) is not { } slot) return null;
        WorkflowTimeline? timeline = null;
        for (var restarts = 0; restarts <= MaxRestarts;)
        {
            var read = new ReadHistory(timeline?.Count ?? 0);
            var query = new ActorQuery { Call = _catalog.CallOf(known, id, read, key: null) }.ToByteArray();
            var answered = await _router.QueryAsync(slot, query, consistency, cancellationToken).ConfigureAwait(false);
            var page = _catalog.Shapes.Results.Read<HistoryPage>(Outcomes.ResultOf(answered.Answer), read);
            if (page.Info is null) return null;
            timeline ??= new WorkflowTimeline(page.Run);
            if (timeline.Run != page.Run) (timeline, restarts) = (null, restarts + 1);
            else if (timeline.Add(page.Entries) >= page.Count) return timeline.ToWorkflow(kind, id, page);
        }

        throw new RaftUnavailableException($"{kind} '{id}' begins anew faster than its history can be read. Try again later.");
    }

    /// <summary>
    /// Lets a paused workflow go on, and leaves one that runs as it is. A step that has failed gets all of its attempts again,
    /// with the same key. This does not wait for them.
    /// </summary>
    /// <param name="kind">The name of its class, or that class's <see cref="StoredNameAttribute"/>.</param>
    /// <param name="id">Its id.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Its status afterwards, which may be <see cref="WorkflowStatus.Paused"/>.</returns>
    /// <exception cref="ActorDefinitionException">This build has no such workflows.</exception>
    /// <exception cref="ActorRefusedException">It does not exist, or its status does not allow this.</exception>
    /// <exception cref="RaftClientException">Its group did not answer, or refused.</exception>
    public Task<WorkflowInfo> ResumeAsync(string kind, string id, CancellationToken cancellationToken = default) =>
        OrderAsync(kind, id, WorkflowOrder.Resume, cancellationToken);

    /// <summary>
    /// Cancels a workflow, as <see cref="IWorkflow{TWorkflow}.CancelAsync"/> does. A paused one stays paused, because what has
    /// failed may have taken effect: it is undone after <see cref="ResumeAsync"/> or <see cref="ForceCancelAsync"/>.
    /// </summary>
    /// <inheritdoc cref="ResumeAsync" path="/*[not(self::summary)]"/>
    public Task<WorkflowInfo> CancelAsync(string kind, string id, CancellationToken cancellationToken = default) =>
        OrderAsync(kind, id, WorkflowOrder.Cancel, cancellationToken);

    /// <summary>
    /// Cancels a paused workflow, and takes what has failed as not done: that is neither repeated nor undone, and an undo action
    /// that has failed is skipped. The other undo actions run.
    /// </summary>
    /// <inheritdoc cref="ResumeAsync" path="/*[not(self::summary)]"/>
    public Task<WorkflowInfo> ForceCancelAsync(string kind, string id, CancellationToken cancellationToken = default) =>
        OrderAsync(kind, id, WorkflowOrder.ForceCancel, cancellationToken);

    /// <summary>
    /// Ends a workflow for good, and undoes nothing. Steps under way may still take effect, its children go on, and its parent
    /// gets a refusal.
    /// </summary>
    /// <inheritdoc cref="ResumeAsync" path="/*[not(self::summary)]"/>
    public Task<WorkflowInfo> TerminateAsync(string kind, string id, CancellationToken cancellationToken = default) =>
        OrderAsync(kind, id, WorkflowOrder.Terminate, cancellationToken);

    /// <summary>Resumes the paused workflows, a page at a time. One that pauses again is not resumed twice.</summary>
    /// <param name="kind">Their class, as in <see cref="WorkflowFilter.Kind"/>; null for all.</param>
    /// <param name="after">The <see cref="ResumedWorkflows.Next"/> of a call that has reached its limit; otherwise empty.</param>
    /// <param name="limit">The maximum number of workflows, from 1.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">No call has returned this position. Nothing was changed.</exception>
    /// <exception cref="ActorDefinitionException">This build has no such workflows. Nothing was changed.</exception>
    /// <exception cref="RaftClientException">A group did not answer, or refused. Some workflows may be resumed.</exception>
    public async Task<ResumedWorkflows> ResumeAllAsync(
        string? kind = null, string after = "", int limit = int.MaxValue, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(after);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        var filter = new WorkflowFilter { Kind = kind, Status = WorkflowStatus.Paused };
        var done = new ResumedWorkflows(Count: 0, StillPaused: 0, after);
        while (done.Next is { } next && limit > 0)
        {
            var page = await ListAsync(filter, next, Math.Min(limit, OrdersPerPage), cancellationToken).ConfigureAwait(false);
            var statuses = await Task.WhenAll(page.Workflows.Select(one => TryResumeAsync(one, cancellationToken)))
                .ConfigureAwait(false);
            done = new ResumedWorkflows(
                done.Count + statuses.Count(status => status is not (null or WorkflowStatus.Paused)),
                done.StillPaused + statuses.Count(status => status == WorkflowStatus.Paused),
                page.Next);
            limit -= statuses.Length;
        }

        return done;
    }

    /// <summary>One workflow must not keep the others from being resumed.</summary>
    /// <returns>Null if it has ended since it was listed.</returns>
    private async Task<WorkflowStatus?> TryResumeAsync(ListedWorkflow workflow, CancellationToken stop)
    {
        try
        {
            return (await ResumeAsync(workflow.Kind, workflow.Id, stop).ConfigureAwait(false)).Status;
        }
        catch (Exception e) when (Outcomes.Of(e) is { } outcome)
        {
            return outcome.IsFinal() ? null : WorkflowStatus.Paused;
        }
    }

    private async Task<WorkflowInfo> OrderAsync(string kind, string id, WorkflowOrder what, CancellationToken stop)
    {
        var (known, order) = (KindOf(kind), new OrderWorkflow(what));
        ArgumentNullException.ThrowIfNull(id);
        await _catalog.Count.RequireAsync(stop).ConfigureAwait(false);
        var command = _catalog.NewCommand();
        command.Call = _catalog.CallOf(known, id, order, key: null);
        var applied = await _router.ProposeAsync(_catalog.SlotOf(kind, id), command, key: null, stop).ConfigureAwait(false);
        return _catalog.Shapes.Results.Read<WorkflowInfo>(Outcomes.ResultOf(applied.Result), order);
    }

    private ActorKind KindOf(string kind)
    {
        ArgumentNullException.ThrowIfNull(kind);
        if (_catalog.Find(kind) is { IsWorkflow: true } known) return known;
        var names = Kinds.Select(one => one.Name).Order(StringComparer.Ordinal).DefaultIfEmpty("none");
        throw new ActorDefinitionException($"This build has no workflows of the kind {kind}. It has {string.Join(", ", names)}.");
    }
}
