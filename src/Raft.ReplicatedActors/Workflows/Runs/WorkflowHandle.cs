using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>What a reference to a workflow does with the types of its input and result.</summary>
internal interface IWorkflowHandle
{
    Task StartAsync<TInput>(TInput input, CancellationToken stop);

    Task<TResult> RunAsync<TInput, TResult>(TInput input, CancellationToken stop);

    /// <summary>Returns the result as it is stored; null if the workflow has none.</summary>
    Task<string?> WaitAsync(CancellationToken stop);

    TResult Read<TResult>(string? result);
}

/// <summary>A reference to a workflow, which turns its methods into the messages of its actor.</summary>
/// <param name="id">The workflow's id.</param>
/// <param name="client">Sends the calls; null if a handler has made the reference.</param>
/// <param name="context">The context of that handler.</param>
internal sealed class WorkflowHandle<TWorkflow>(string id, IActorClient? client, ActorContext? context)
    : IWorkflow<TWorkflow>, IWorkflowHandle
    where TWorkflow : Workflow
{
    public string Id => id;

    private IActorClient Client => client ?? context!.Actors;

    private WorkflowValues Values => WorkflowValues.Of(client as IHasCatalog ?? context?.Scope as IHasCatalog);

    private string Name => $"{typeof(TWorkflow).Name} '{id}'";

    public Task StartAsync<TInput>(TInput input, CancellationToken stop) => SendAsync(StartOf(input), key: null, stop);

    public Task SignalAsync(object signal, IdempotencyKey? key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(signal);
        var message = new SignalWorkflow(StoredName.Of(signal.GetType()).Local, Values.WriteSignal(signal));
        return SendAsync(message, key, cancellationToken);
    }

    public Task CancelAsync(CancellationToken cancellationToken) => SendAsync(new CancelWorkflow(), key: null, cancellationToken);

    public async Task<WorkflowInfo?> GetStatusAsync(CancellationToken cancellationToken)
    {
        var asked = Client.QueryAsync<ActorOf<TWorkflow>, WorkflowReading>(
            id, new ReadWorkflow(WithResult: false), ReadConsistency.Linearizable, cancellationToken);
        return (await asked.ConfigureAwait(client is null or WorkflowCalls || RunningHandler.Current is not null)).Info;
    }

    public Task<TResult> RunAsync<TInput, TResult>(TInput input, CancellationToken stop) => client is WorkflowCalls parent
        ? Waits.RunChildAsync<TWorkflow, TResult>(parent.Run.Entered(), id, StartOf(input))
        : RunAsync<TResult>(StartOf(input), stop);

    public async Task<string?> WaitAsync(CancellationToken stop)
    {
        RequireOutside();
        WorkflowReading? reading = null;
        while (reading is not { Info.EndedAt: not null })
        {
            var read = Client.ReadAsync<ActorOf<TWorkflow>, WorkflowReading>(id, new ReadWorkflow(WithResult: true), stop);
            (reading, var position) = await read.ConfigureAwait(false);
            if (reading.Info is null) throw new ActorRefusedException($"{Name} was not started, or has expired.");
            if (reading.Info.EndedAt is null) reading = await WatchAsync(position, stop).ConfigureAwait(false);
        }

        return reading.Info.Status switch
        {
            WorkflowStatus.Done => reading.Result,
            WorkflowStatus.Undone => throw new ActorRefusedException(reading.Info.Reason!),
            _ => throw new ActorFailedException($"{Name} has no result. {reading.Info.Reason}"),
        };
    }

    public TResult Read<TResult>(string? result) => Values.Read<TResult>(result, $"the result of {Name}", Client);

    private StartWorkflow StartOf<TInput>(TInput input) => new(Values.Write(input, "The input"));

    private async Task<TResult> RunAsync<TResult>(StartWorkflow start, CancellationToken stop)
    {
        RequireOutside();
        await SendAsync(start, key: null, stop).ConfigureAwait(false);
        return Read<TResult>(await WaitAsync(stop).ConfigureAwait(false));
    }

    /// <returns>Null if the caller must ask again.</returns>
    private async Task<WorkflowReading?> WatchAsync(EventPosition after, CancellationToken stop)
    {
        try
        {
            var events = Client.WatchAsync<ActorOf<TWorkflow>, WorkflowEnded>(id, after, stop);
            await foreach (var ended in events.ConfigureAwait(false)) return ended.Event.Reading;
        }
        catch (EventsLostException)
        {
            // The workflow itself still knows.
        }

        return null;
    }

    private Task SendAsync(ICommand command, IdempotencyKey? key, CancellationToken stop)
    {
        if (context is null) return Client.TellAsync<ActorOf<TWorkflow>>(id, command, key, stop);
        if (key is not null)
            throw new ActorDefinitionException("An actor's signal is sent once, so it takes no idempotency key.");
        context.Add(new TellActor(typeof(TWorkflow), id, command));
        return Task.CompletedTask;
    }

    private void RequireOutside()
    {
        if (client is WorkflowCalls calls)
            throw calls.Run.Entered().Refuse($"waits for the result of {Name}: await RunAsync, which runs it as a child");
        RunningWorker.RequireNone($"wait for {Name}");
        if (context is not null || RunningHandler.Current is { IsEnded: false })
            throw new ActorDefinitionException(
                $"A handler can't wait for {Name}, which may take days or call this actor: use StartAsync, and let the workflow "
                + "call the actor at its end.");
    }
}
