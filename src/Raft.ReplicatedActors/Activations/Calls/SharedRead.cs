using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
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
    private volatile bool _isLinearizable = isLinearizable;

    /// <summary>Returns the one that has brought a query; null if a client has.</summary>
    public static SharedRead? Of(IPendingQuery query) => (query as Inner)?.Shared;

    /// <summary>A handler reads elsewhere. What it sees there may follow from entries that this replica lacks.</summary>
    public void End() => _isLinearizable = false;

    /// <summary>A handler that reaches the outside may learn of a later write there, or serve a later request.</summary>
    public void OnBeginning(HandlerMethod handler)
    {
        if (!handler.UsesOnlyActors) End();
    }

    /// <summary>Asks the replica, or else whoever would answer a client.</summary>
    public async Task<Outcome> AskAsync(HandlerJob job, Call query, ReadConsistency consistency, CancellationToken stop)
    {
        var (sender, slot) = (job.Host.Calls(), job.Catalog.SlotOf(query.Kind, query.Name));
        var group = job.Host.Routes?.Owners.OwnerOf(slot) ?? Slot.FirstOwnerOf(slot);
        var isRecent = consistency == ReadConsistency.Stale || (_isLinearizable && consistency != ReadConsistency.Lease);
        if (isRecent && group == job.Host.Group && await AskHereAsync(job, query, stop).ConfigureAwait(true) is { } outcome)
            return outcome;
        End();
        return await sender.SendAsync(query, key: null, consistency, stop).ConfigureAwait(true);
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

        public void Answer(ReadOnlyMemory<byte> answer) => runner.Resume(() => SetResult(Outcomes.Parse(answer)));

        public void Refuse(string why, byte[]? redirect) => Overload();

        public void Overload() => runner.Resume(() => SetResult(null));
    }
}
