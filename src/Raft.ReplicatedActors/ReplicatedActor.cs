using System.Buffers;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>The base of all replicated actors. Derive from <see cref="ReplicatedActor{TState}"/>.</summary>
public abstract class ReplicatedActor
{
    private ActorContext? _context;
    private volatile IHandlerScope? _handler;

    /// <summary>
    /// The context of the command or query that is being handled: the actor's name, the date, other actors, reminders and events.
    /// A unit test can set it.
    /// </summary>
    /// <exception cref="InvalidOperationException">No handler is running, as in the constructor.</exception>
    public ActorContext Context
    {
        // Work that an earlier handler has left behind must not act in the name of the current one.
        get => (_handler is { } own ? RunningHandler.Current ?? own : null)?.Context ?? _context
            ?? throw new InvalidOperationException(
                $"{GetType().Name} has a Context only while it handles a call: move the code from the constructor or "
                + "NewState to OnActivateAsync, or set Context in a unit test.");
        init => _context = value;
    }

    internal abstract Type StateType { get; }

    /// <summary>The state; null if none has been loaded or created.</summary>
    internal abstract object? CurrentState { get; }

    /// <summary>Throws if a handler has changed a collection in a field, which would be lost; null if there is none.</summary>
    internal Action? RequireUnchangedFields { get; set; }

    /// <summary>If set, it learns of such a change instead, and the command succeeds as it did in db5aba17.</summary>
    internal Action<string>? OnChangedField { get; set; }

    /// <summary>What a use of the state throws, because the stored one can't be read; otherwise null.</summary>
    internal ActorFailedException? Unreadable { get; private protected set; }

    /// <summary>
    /// Runs as a part of the first command or query that this object handles, with the state loaded. Use it to fill
    /// <see cref="NotStoredAttribute"/> fields and to start timers. If that command does not succeed, the next one gets a new
    /// object.
    /// </summary>
    /// <remarks>
    /// It has no request context, because it acts for all later callers. Queries have objects of their own, for which nothing
    /// that it changes or sends counts. It may await read-only methods of other actors and send them messages, but not await
    /// their commands, which a new leader could not tell from the handler's.
    /// </remarks>
    /// <param name="cancellationToken">The handler's token.</param>
    protected virtual Task OnActivateAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Runs when this object is no longer needed, unless the process ends first. Use it to release what the object holds. The
    /// state was stored after each command, and can't be used here.
    /// </summary>
    protected virtual Task OnDeactivateAsync() => Task.CompletedTask;

    internal Task ActivateAsync(CancellationToken cancellationToken) => OnActivateAsync(cancellationToken);

    internal Task DeactivateAsync()
    {
        (_handler, _context) = (null, null);
        Withhold(new ActorFailedException($"{GetType().Name} uses its state in OnDeactivateAsync, where nothing is stored."));
        return OnDeactivateAsync();
    }

    /// <summary>A handler begins to use this object; null when it has returned.</summary>
    internal void Enter(IHandlerScope? handler) => _handler = handler;

    /// <summary>The same for a handler that runs on every node.</summary>
    internal void EnterReplayed(ActorContext context) => _context = context;

    /// <exception cref="ActorDefinitionException">The state of a new actor can't be created.</exception>
    internal abstract void RequireState();

    internal abstract void Load(IRaftCodec codec, ReadOnlyMemory<byte> state);

    /// <summary>Takes a state that a migration has made.</summary>
    internal abstract void Adopt(object state);

    /// <summary>Leaves the object without a state. It must not be used for another handler.</summary>
    internal abstract void Withhold(ActorFailedException why);

    internal abstract ReadOnlyMemory<byte> Save(IRaftCodec codec);
}

/// <summary>
/// An actor whose state is replicated by a Raft group. It exists as soon as somebody sends it a command, and processes one
/// command at a time. The leader of the group runs the handler, and all nodes store what came out. If the leader fails before
/// that is committed, the next one runs the handler again.
/// </summary>
/// <remarks>
/// A handler is a method of an interface that derives from <c>IActor</c>; or a public method <c>Handle</c> with a command or
/// query as its first parameter, which returns the result of that message, or a task of it. The latter may also have an
/// <see cref="ActorContext"/> and a <see cref="CancellationToken"/> as parameters.
/// If a handler throws, the state remains as it was before. The constructor may take services.
/// </remarks>
/// <example>
/// <code>
/// public sealed record Deposit(decimal Amount) : ICommand&lt;decimal&gt;;
/// public sealed record GetBalance : IQuery&lt;decimal&gt;;
///
/// public sealed record AccountState(decimal Balance = 0);
///
/// public sealed class Account : ReplicatedActor&lt;AccountState&gt;
/// {
///     public decimal Handle(Deposit deposit)
///     {
///         if (deposit.Amount &lt;= 0) throw new ActorRefusedException("Deposit more than nothing.");
///         State = State with { Balance = State.Balance + deposit.Amount };
///         return State.Balance;
///     }
///
///     public decimal Handle(GetBalance query) =&gt; State.Balance;
/// }
/// </code>
/// </example>
/// <typeparam name="TState">
/// The type of the state. It must survive being written and read by the codec, JSON unless configured otherwise: an actor that
/// is not used for a while exists only as these bytes.
/// </typeparam>
public abstract class ReplicatedActor<TState> : ReplicatedActor
{
    private TState? _state;
    private bool _hasState;
    private object? _unknownMembers;

    /// <summary>The state. A new actor has <see cref="NewState"/>.</summary>
    protected TState State
    {
        get => _hasState ? _state! : State = Unreadable is { } why ? throw why : NewState();
        set => (_state, _hasState) = (value, value is not null);
    }

    /// <summary>
    /// Creates the state of a new actor: by default with the constructor whose parameters are all optional, or as zero or empty.
    /// </summary>
    protected virtual TState NewState() => DefaultState<TState>.Create();

    internal sealed override Type StateType => typeof(TState);

    internal sealed override object? CurrentState => _hasState ? _state : null;

    internal sealed override void RequireState() => _ = State;

    internal sealed override void Load(IRaftCodec codec, ReadOnlyMemory<byte> state) =>
        (State, _unknownMembers) = codec is IStateCodec states
            ? (states.ReadState<TState>(state, out var unknown), unknown)
            : (codec.Read<TState>(new ReadOnlySequence<byte>(state)), null);

    internal sealed override void Adopt(object state) => (State, _unknownMembers) = ((TState)state, null);

    internal sealed override void Withhold(ActorFailedException why) => (_state, _hasState, Unreadable) = (default, false, why);

    internal sealed override ReadOnlyMemory<byte> Save(IRaftCodec codec)
    {
        if (codec is not IStateCodec states) return codec.Write(State);
        RequireUnchangedFields?.Invoke();
        return states.WriteState(State, _unknownMembers);
    }
}
