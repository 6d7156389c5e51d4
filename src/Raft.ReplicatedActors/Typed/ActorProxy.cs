using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Typed;

/// <summary>The base of generated proxies: a reference to an actor. Immutable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ActorProxy : IActor
{
    private static readonly ConcurrentDictionary<MethodInfo, bool> AreAsync = new();

    internal ActorInterface Interface { get; private set; } = null!;

    internal string Name { get; private set; } = "";

    internal CallOptions Options { get; private set; } = CallOptions.Default;

    /// <summary>
    /// The context of the handler that is calling; null outside of the actors. A reference may outlive the handler that got it,
    /// so the one that is running counts.
    /// </summary>
    internal ActorContext? Caller =>
        RunningHandler.Current is { } running && (Options.Client is null || running.Owns(Options.Client))
        ? running.Context
        : Options.Context;

    /// <summary>Sends the awaited calls.</summary>
    /// <exception cref="ActorDefinitionException">A handler that does not wait is calling.</exception>
    /// <exception cref="InvalidOperationException">The reference has no client.</exception>
    internal IActorClient Client
    {
        get
        {
            var caller = Caller;
            if (Options.Client is { } own) caller?.Scope?.OnCallThrough(own, isMessage: false);
            return caller?.Actors ?? Options.Client ?? throw new InvalidOperationException(
                $"This reference to {this} was read outside of an actor and its client: call "
                + $"actors.Get<{Interface.Type.Name}>(…) with its GetName().");
        }
    }

    /// <summary>Whether both refer to one actor: by the same interface, or by one that derives from the other.</summary>
    /// <param name="obj">The other reference.</param>
    public sealed override bool Equals(object? obj) => obj is ActorProxy other && other.Name == Name
        && (Interface.Type.IsInstanceOfType(other) || other.Interface.Type.IsInstanceOfType(this));

    /// <inheritdoc/>
    public sealed override int GetHashCode() => Name.GetHashCode(StringComparison.Ordinal);

    /// <summary>Returns the interface and the key, such as <c>ICounter/apples</c>.</summary>
    public sealed override string ToString() => $"{Interface.Name}/{Name}";

    internal ActorProxy To(ActorInterface actor, string name)
    {
        var copy = (ActorProxy)MemberwiseClone();
        (copy.Interface, copy.Name) = (actor, name);
        return copy;
    }

    internal ActorProxy With(CallOptions options)
    {
        var copy = (ActorProxy)MemberwiseClone();
        copy.Options = options;
        return copy;
    }

    internal abstract Task<TResult> AskAsync<TResult>(ICommand<TResult> command, CancellationToken cancellationToken);

    internal abstract ActorSubscription<TEvent> Watch<TEvent>(EventPosition? after, CancellationToken cancellationToken);

    internal abstract Task<ActorReading<TAnswer>> ReadAsync<TAnswer>(IQuery<TAnswer> query, CancellationToken cancellationToken);

    /// <summary>An awaited call has no result here, so the rest of an asynchronous function would never run.</summary>
    /// <exception cref="ActorDefinitionException">It is asynchronous.</exception>
    internal void RequireOneCall(Delegate call)
    {
        if (AreAsync.GetOrAdd(call.Method, MethodCode.IsAsync))
            throw new ActorDefinitionException(
                $"The function must only call one method of {Interface.Type.Name}: remove async and await, and use one "
                + "function for each call.");
    }

    /// <summary>A command that is stored for later has no place for a key, so a repetition would take effect again.</summary>
    /// <exception cref="ActorDefinitionException">The reference has one.</exception>
    internal void RequireNoKey()
    {
        if (Options.Key is not null)
            throw new ActorDefinitionException(
                "A message, reminder or timer of an actor can't have an idempotency key: await the call instead, or let the "
                + "receiver store the ids that it has handled.");
    }

    /// <summary>Returns the message of the one call that a function makes, and sends nothing.</summary>
    /// <exception cref="ActorDefinitionException">It makes none, or several.</exception>
    internal object MessageOf<TActor>(Action<TActor> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        RequireOneCall(call);
        var recorded = new List<object>();
        call((TActor)(object)With(Options with { Recorded = recorded }));
        return recorded is [var only] ? only : throw new ActorDefinitionException(
            $"The function must call one method of {Interface.Type.Name}, but it calls {recorded.Count}.");
    }
}

/// <summary>The base of the generated proxy of an interface. Its methods are for generated code.</summary>
/// <typeparam name="TActor">The interface.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ActorProxy<TActor> : ActorProxy
    where TActor : IActor
{
    internal sealed override Task<TResult> AskAsync<TResult>(ICommand<TResult> command, CancellationToken cancellationToken) =>
        Command(command, cancellationToken);

    internal sealed override ActorSubscription<TEvent> Watch<TEvent>(EventPosition? after, CancellationToken cancellationToken) =>
        new ActorHandle<ActorOf<TActor>>(Client, Name).WatchAsync<TEvent>(after, cancellationToken);

    internal sealed override Task<ActorReading<TAnswer>> ReadAsync<TAnswer>(
        IQuery<TAnswer> query, CancellationToken cancellationToken) =>
        Client.ReadAsync<ActorOf<TActor>, TAnswer>(Name, query, cancellationToken);

    /// <summary>Sends a command, and waits for its result.</summary>
    protected Task<TResult> Command<TResult>(ICommand<TResult> command, CancellationToken cancellationToken) =>
        Record<TResult>(command) ?? Client.AskAsync<ActorOf<TActor>, TResult>(Name, command, Options.Key, cancellationToken);

    /// <summary>Sends a command without a result, and waits until it is handled.</summary>
    /// <remarks>A recorded one ends at once, so that a helper which awaits it shows its further calls.</remarks>
    protected Task Command(ICommand command, CancellationToken cancellationToken) =>
        Record<bool>(command) is not null
            ? Task.CompletedTask
            : Client.TellAsync<ActorOf<TActor>>(Name, command, Options.Key, cancellationToken);

    /// <summary>Asks a query.</summary>
    protected Task<TAnswer> Query<TAnswer>(IQuery<TAnswer> query, CancellationToken cancellationToken) =>
        Record<TAnswer>(query)
        ?? Client.QueryAsync<ActorOf<TActor>, TAnswer>(Name, query, Options.Consistency, cancellationToken);

    /// <summary>Sends a durable message from a handler; elsewhere it is a command.</summary>
    protected Task OneWay(ICommand command, CancellationToken cancellationToken)
    {
        if (Options.Recorded is not null || Caller is not { } caller) return Command(command, cancellationToken);
        RequireNoKey();
        if (Options.Client is { } own) caller.Scope?.OnCallThrough(own, isMessage: true);

        // An event is never sent ahead: all its subscribers would learn of a command that may yet fail.
        caller.Add(new TellActor(typeof(TActor), Name, command), isOneWayCall: command is not IPublishCall);
        return Task.CompletedTask;
    }

    /// <summary>The task never ends, so that no code goes on with a result that does not exist.</summary>
    private Task<T>? Record<T>(object message)
    {
        if (Options.Recorded is not { } recorded) return null;
        if (message is ICommand) RequireNoKey();
        recorded.Add(message);
        return new TaskCompletionSource<T>().Task;
    }
}

/// <summary>How a reference sends its calls.</summary>
internal sealed record CallOptions
{
    public static CallOptions Default { get; } = new();

    /// <summary>The client that has made the reference; null if a handler has.</summary>
    public IActorClient? Client { get; init; }

    /// <summary>The context that has made it. In a unit test no handler is running, so this one gets the calls.</summary>
    public ActorContext? Context { get; init; }

    public IdempotencyKey? Key { get; init; }

    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    /// <summary>Gets the messages, which are then not sent; usually null.</summary>
    public List<object>? Recorded { get; init; }
}
