namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>A broadcast that a client has returned. Within a handler, its messages are that handler's.</summary>
/// <param name="client">The client.</param>
/// <param name="port">Reaches the watchers; null if the client serves only handlers.</param>
/// <param name="name">The broadcast's name.</param>
/// <param name="isInjected">Whether it is the application's client, which may serve other callers while a handler runs.</param>
internal sealed class Broadcast<TMessage>(IActorClient client, BroadcastPort? port, string name, bool isInjected)
    : IBroadcast<TMessage>
    where TMessage : notnull
{
    private readonly string _key = BroadcastKey.ProblemOf(name) is not { } problem ? BroadcastKey.Of(typeof(TMessage), name)
        : isInjected ? throw ActorName.Invalid(problem, nameof(name))
        : throw new ActorRefusedException(problem);

    private BroadcastPort Port =>
        port ?? throw new InvalidOperationException("The handler has ended, so it can't use a broadcast: await the task in it.");

    private MessageType<TMessage> Type => field ??= (MessageType<TMessage>)MessageType.Of(Port.Codec, typeof(TMessage));

    public Task SendAsync(TMessage message, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (!isInjected) RunningWorker.Current?.RequireCaller();
        if (Caller() is not { } handler) return Port.PassAsync(_key, Type.Write(_key, message), cancellationToken);

        // No client helps a query, and its context says so.
        if (isInjected && handler is not { IsQuery: true, IsActivating: false })
            throw new ActorDefinitionException(
                $"{handler.ActorClass.Name}.{handler.Signature} can't broadcast through an injected IActorClient, which would "
                + "not wait for its commit: use Context.GetBroadcast.");
        handler.Context.GetBroadcast<TMessage>(name).Send(message);
        return Task.CompletedTask;
    }

    public IBroadcastWatch<TMessage> WatchAsync(CancellationToken cancellationToken)
    {
        if (!isInjected) RunningWorker.RequireNone("watch a broadcast");
        if (Caller() is { } handler)
            throw new ActorDefinitionException(
                $"{handler.ActorClass.Name}.{handler.Signature} can't watch a broadcast: let the sender call the actor.");
        return new BroadcastWatch<TMessage>(Port, Type, _key, client, cancellationToken);
    }

    /// <summary>Returns the handler that uses the client; null if there is none.</summary>
    private IHandlerScope? Caller() => SynchronizationContext.Current is IReplayedCode code
        ? throw code.Refuse("uses a broadcast outside a step, and would do so again in each replay: move that into a Step")
        : RunningHandler.Current is { } running && running.Owns(client) ? running : null;
}
