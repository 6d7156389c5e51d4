using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Clients.Stateless;

/// <summary>The stateless workers of a process, as their callers meet them. Thread-safe.</summary>
/// <param name="kinds">Their classes.</param>
/// <param name="host">The process.</param>
internal sealed class StatelessWorkers(WorkerKinds kinds, WorkerHost host) : IDisposable
{
    private readonly Dictionary<WorkerKind, KeyPools> _pools =
        kinds.All.ToDictionary(kind => kind, kind => new KeyPools(kind, host));

    /// <summary>Whether callers must stay on the thread of a simulation.</summary>
    public bool IsSimulated => host.Simulation is not null;

    /// <summary>Calls a worker, and waits for its result.</summary>
    /// <param name="kind">Its class.</param>
    /// <param name="name">Its key.</param>
    /// <param name="message">The message of the method.</param>
    /// <param name="key">An idempotency key, which is refused.</param>
    /// <param name="caller">Who calls.</param>
    /// <param name="stop">Stops waiting. A call that has begun goes on.</param>
    public async Task<TResult> CallAsync<TResult>(
        WorkerKind kind, string name, object message, IdempotencyKey? key, WorkerCaller caller, CancellationToken stop)
    {
        if (SynchronizationContext.Current is IReplayedCode code) throw code.Refuse(OutsideStep(kind));
        if (key is not null) throw WorkerKind.NotAnActor(kind.Name);
        IdempotencyGuard.RequireNoDroppedKey();
        var method = kind.MethodOf<TResult>(message);
        var call = new WorkerCall<TResult>(_pools[kind], name, method, method.CopyMessage(host.Codec, message, host.Actors()))
        {
            Caller = caller,
        };
        using var wait = RunningWorker.BeginWait(caller.IsInjected);
        var result = host.Filters.IsEmpty ? MeasureAsync(call, stop) : FilterAsync(call, message, stop);
        return await result.ConfigureAwait(call.KeepsContext);
    }

    /// <summary>Returns the mistake of a workflow's method that calls a worker, as the rest of a sentence about it.</summary>
    public static string OutsideStep(WorkerKind kind) =>
        $"calls the stateless worker {kind.Name}, whose result its history would lack: do that in a Step, through an injected "
        + "IActorClient";

    /// <summary>Disposes of the idle objects, and of the others when their calls end.</summary>
    public void Dispose()
    {
        foreach (var pools in _pools.Values) pools.Stop();
    }

    private Task<TResult> FilterAsync<TResult>(WorkerCall<TResult> call, object message, CancellationToken stop) =>
        host.Filters.OutgoingAsync(call.Describe(message), () => MeasureAsync(call, stop), call.KeepsContext);

    private async Task<TResult> MeasureAsync<TResult>(WorkerCall<TResult> call, CancellationToken stop)
    {
        var started = host.Meter.Begin(call.Pools.Kind, call.Method, call.Name);
        Action? endPause = null;
        try
        {
            stop.ThrowIfCancellationRequested();
            var running = call.Start(started.Span);
            if (call.Turn is not null) endPause = host.Simulation?.BeginPause();
            var result = await running.WaitAsync(stop).ConfigureAwait(call.KeepsContext);
            host.Meter.End(started, failure: null);
            return result;
        }
        catch (Exception e)
        {
            call.Pools.Withdraw(call);
            host.Meter.End(started, call.Method.Declares(e) ? new ActorFailedException(e.Message) : e);
            throw;
        }
        finally
        {
            endPause?.Invoke();
        }
    }
}

/// <summary>Who calls a stateless worker.</summary>
/// <param name="Client">The client for the references in the result; null for that of the running handler.</param>
/// <param name="IsInjected">Whether the call goes through the application's client.</param>
/// <param name="Actor">The actor whose handler calls; null for none.</param>
internal readonly record struct WorkerCaller(IActorClient? Client, bool IsInjected, ActorAddress? Actor = null);
