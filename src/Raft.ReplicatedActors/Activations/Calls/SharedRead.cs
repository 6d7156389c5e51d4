using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Lets the queries that a query awaits in its own group go straight to its replica, whose state is already known to be recent
/// enough. Thread-safe.
/// </summary>
/// <param name="isLinearizable">Whether the outermost query is.</param>
/// <param name="begin">Begins a query, on the turn.</param>
internal sealed class SharedRead(bool isLinearizable, Action<Call, IPendingQuery> begin)
{
    /// <summary>
    /// Notices when work that a handler has started goes on elsewhere, such as a service's worker or a filter's HTTP request.
    /// </summary>
    private static readonly AsyncLocal<SharedRead?> Flowing = new(change => change.CurrentValue?.EndOutsideContext());

    /// <summary>The one whose answer this thread is passing to a handler.</summary>
    [ThreadStatic]
    private static SharedRead? _answering;

    private volatile bool _isLinearizable = isLinearizable;

    /// <summary>Returns the one that has brought a query; null if a client has.</summary>
    public static SharedRead? Of(IPendingQuery query) => (query as Inner)?.Shared;

    /// <summary>A handler reads elsewhere. What it sees there may follow from entries that this replica lacks.</summary>
    public void End() => _isLinearizable = false;

    /// <summary>A handler that takes part starts. This lasts until the calling asynchronous method ends.</summary>
    public void Enter(HandlerJob job)
    {
        if (!job.Handler.Method.AwaitsOnlyActors) End();
        if (SynchronizationContext.Current is { } runner)
            SynchronizationContext.SetSynchronizationContext(new Continuations(this, runner));
        Flowing.Value = this;
    }

    /// <summary>The calling handler has ended, and others may go on with its shared read.</summary>
    public static void Leave() => Flowing.Value = null;

    /// <summary>Asks the replica, or else whoever would answer a client.</summary>
    public async Task<Outcome> AskAsync(HandlerJob job, Call query, ReadConsistency consistency, CancellationToken stop)
    {
        EndOutsideContext();
        var (sender, slot) = (job.Host.Calls(), job.Catalog.SlotOf(query.Kind, query.Name));
        var group = job.Host.Routes?.Owners.OwnerOf(slot) ?? Slot.FirstOwnerOf(slot);
        var isRecent = consistency == ReadConsistency.Stale || (_isLinearizable && consistency != ReadConsistency.Lease);
        if (isRecent && group == job.Host.Group && await AskHereAsync(job, query, stop).ConfigureAwait(true) is { } outcome)
            return outcome;
        End();
        return await sender.SendAsync(query, key: null, consistency, stop).ConfigureAwait(true);
    }

    /// <summary>Nothing shows what code outside the handler's context has waited for.</summary>
    private void EndOutsideContext()
    {
        if (SynchronizationContext.Current is not Continuations own || own.Shared != this) End();
    }

    private async Task<Outcome?> AskHereAsync(HandlerJob job, Call query, CancellationToken stop)
    {
        var (meter, inner) = (job.Host.Calls().Meter, new Inner(this, job.Host.Runner));
        var started = meter.Begin(job.Catalog.Find(query.Kind)!, query, job.Host.Group!.Value, isCommand: false);
        using var span = started.Span;
        if (span is not null) query.Trace = Spans.ParentOf(span).Value;
        job.Scheduler.Turns.Post(() => begin(query, inner));
        var endPause = job.Host.Runner.BeginPause();
        Outcome? outcome;
        try
        {
            outcome = await inner.Task.WaitAsync(stop).ConfigureAwait(true);
        }
        finally
        {
            endPause();
        }

        if (outcome is null or { Setback: Setback.Unsupported }) return null;
        meter.End(started, outcome.HasResult ? null : outcome.ToException());
        return outcome;
    }

    /// <summary>Its result is null if the replica can't answer. The handler must not continue on the turn.</summary>
    private sealed class Inner(SharedRead shared, IHandlerRunner runner) : TaskCompletionSource<Outcome?>, IPendingQuery
    {
        public SharedRead Shared => shared;

        public void Answer(ReadOnlyMemory<byte> answer) => runner.Resume(() =>
        {
            var outcome = Outcomes.Parse(answer);
            _answering = shared;
            SetResult(outcome);
            _answering = null;
        });

        public void Refuse(string why, byte[]? redirect) => Overload();

        public void Overload() => runner.Resume(() => SetResult(null));
    }

    /// <summary>
    /// Ends the sharing if a handler goes on after anything but a shared query. It may have waited for an outside service that
    /// has written, or for a request that began later.
    /// </summary>
    private sealed class Continuations(SharedRead shared, SynchronizationContext runner) : SynchronizationContext
    {
        public SharedRead Shared => shared;

        public override void Post(SendOrPostCallback d, object? state)
        {
            if (_answering != shared) shared.End();
            runner.Post(_ => Continue(d, state), state: null);
        }

        public override SynchronizationContext CreateCopy() => this;

        private void Continue(SendOrPostCallback callback, object? state)
        {
            var outer = Current;
            SetSynchronizationContext(this);
            try
            {
                callback(state);
            }
            finally
            {
                SetSynchronizationContext(outer);
            }
        }
    }
}
