using System.Buffers;
using System.Runtime.CompilerServices;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>The base of all replicated actors. Derive from <see cref="ReplicatedActor{TState}"/>.</summary>
public abstract class ReplicatedActor
{
    private ActorContext? _context;
    private volatile IHandlerScope? _handler;

    /// <summary>Logs work outside the handlers; null until a node has run one, and in a unit test.</summary>
    private Action<Exception>? _onLateWork;
    private bool _hasLoggedLateWork;

    /// <summary>
    /// The context of the command or query that is being handled: the actor's name, the date, other actors, reminders and events.
    /// A unit test can set it.
    /// </summary>
    /// <exception cref="InvalidOperationException">No handler is running, as in the constructor.</exception>
    public ActorContext Context
    {
        // Work that an earlier handler has left behind must not act in the name of the current one.
        get => (_handler is { } own ? RunningHandler.Current ?? own : null)?.Context ?? _context
            ?? throw (_onLateWork is not null && Unreadable is null ? Late(nameof(Context)) : new InvalidOperationException(
                $"{GetType().Name} has a Context only while it handles a call: move the code from the constructor or "
                + "NewState to OnActivateAsync, or set Context in a unit test."));
        init => _context = value;
    }

    internal abstract Type StateType { get; }

    /// <summary>The state; null if none has been loaded or created.</summary>
    internal abstract object? CurrentState { get; }

    /// <summary>What the loaded state had and its type lacks; null for nothing.</summary>
    internal abstract object? Unknown { get; }

    /// <summary>Throws if a handler has changed a collection in a field, which would be lost; null if there is none.</summary>
    internal Action? RequireUnchangedFields { get; set; }

    /// <summary>If set, it learns of such a change instead, so that a query succeeds and its object is dropped.</summary>
    internal Action<string>? OnChangedField { get; set; }

    /// <summary>What a use of the state throws, because the stored one can't be read; otherwise null.</summary>
    internal ActorFailedException? Unreadable { get; private protected set; }

    /// <summary>About the memory that the library keeps in this object besides the state.</summary>
    internal virtual long CachedBytes => 0;

    /// <summary>Set by each use of the state.</summary>
    internal bool HasUsedState { get; set; }

    /// <summary>Counts the assignments to the state. One is a change even if the value is equal.</summary>
    internal int Assignments { get; private protected set; }

    /// <summary>Whether the calling code does not belong to the handler that is using this object.</summary>
    private protected bool IsLate => _onLateWork is not null && (_handler is not { } own || RunningHandler.Current != own);

    /// <summary>Whether every node runs the handlers, which must then behave as in release 0.2.</summary>
    private protected bool IsReplayed => _context is { IsReplayed: true };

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
    internal void Enter(IHandlerScope? handler) => (_handler, _onLateWork) = (handler, handler?.OnLateWork ?? _onLateWork);

    /// <summary>The handler of the command by which a query has an actor start its timers.</summary>
#pragma warning disable CA1822 // A handler is a method of its actor.
    internal void Activate()
#pragma warning restore CA1822
    {
    }

    /// <summary>The same for a handler that runs on every node.</summary>
    internal void EnterReplayed(ActorContext context) => _context = context;

    /// <exception cref="ActorDefinitionException">The state of a new actor can't be created.</exception>
    internal abstract void RequireState();

    /// <summary>Gives a new actor a state that shares no mutable object with that of another.</summary>
    internal abstract void CopyNewState(IRaftCodec codec);

    /// <summary>Returns whether another new state would differ from this one, as by a random id.</summary>
    internal abstract bool DiffersFromNewState(IStateCodec codec);

    /// <summary>Lets the object work on a copy of its new state.</summary>
    /// <returns>What gives it the state back that its constructor has set, or else another new one.</returns>
    internal abstract Action LendNewState(IRaftCodec codec);

    /// <inheritdoc cref="IStateCodec.HashOf"/>
    internal abstract ulong? HashState(IStateCodec codec);

    /// <inheritdoc cref="IStateCodec.WriteFields"/>
    internal abstract byte[] WriteFields(IStateCodec codec);

    /// <summary>Whether a class of actors with this type of state declares it as nullable.</summary>
    internal abstract bool MayBeNullIn(Type actor);

    internal abstract void Load(IRaftCodec codec, ReadOnlyMemory<byte> state);

    /// <summary>Takes a state that a migration has made.</summary>
    internal abstract void Adopt(object state);

    /// <summary>Leaves the object without a state. It must not be used for another handler.</summary>
    internal abstract void Withhold(ActorFailedException why);

    internal abstract ReadOnlyMemory<byte> Save(IRaftCodec codec);

    private protected void RequireNoOnce() => OnceScope.Refuse(_handler, "uses its state");

    /// <summary>Returns the exception for work outside the handlers, and logs the first one.</summary>
    private protected InvalidOperationException Late(string member)
    {
        var why = $"{GetType().Name} uses its {member} outside its handlers"
            + (RunningHandler.Current is { IsEnded: true } ended ? $", in work that {ended.Signature} has left running" : "")
            + ", where nothing is stored: await the work, or have it call the actor.";
        if (!Interlocked.Exchange(ref _hasLoggedLateWork, true)) _onLateWork!(LateWork.Here(why));
        return new InvalidOperationException(why);
    }
}

/// <summary>
/// An actor whose state is replicated by a Raft group. It exists as soon as a command changes it, and processes one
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
    /// <summary>Whether a state can change only by an assignment.</summary>
    private static readonly bool HasNoParts =
        !RuntimeHelpers.IsReferenceOrContainsReferences<TState>() || typeof(TState) == typeof(string);

    private TState? _state;
    private bool _hasState;
    private object? _unknownMembers;

    /// <summary>The state as it was last read or written.</summary>
    private volatile StoredState? _stored;

    /// <summary>The state, at first <see cref="NewState"/> or a copy of it. A query that changes it fails.</summary>
    /// <exception cref="InvalidOperationException">The calling code does not belong to the handler that is running.</exception>
    protected TState State
    {
        get
        {
            HasUsedState = true;
            RequireNoOnce();
            return IsLate ? ReadLate() : Own;
        }

        set
        {
            RequireNoOnce();
            (Own, Assignments) = IsLate ? throw Refusal() : (value, Assignments + 1);
        }
    }

    private TState Own
    {
        get => _hasState ? _state! : Own = Unreadable is { } why ? throw why : NewState();
        set => (_state, _hasState) = (value, value is not null || MayBeNull);
    }

    private bool MayBeNull => DefaultState<TState>.MayBeNullIn(GetType()) && !IsReplayed;

    /// <summary>
    /// Creates the state of a new actor: by default with the constructor whose parameters are all optional, or as zero or empty.
    /// If the actor declares its state as nullable, it is null.
    /// </summary>
    protected virtual TState NewState() => MayBeNull ? default! : DefaultState<TState>.Create();

    internal sealed override Type StateType => typeof(TState);

    internal sealed override object? CurrentState => _hasState ? _state : null;

    internal sealed override object? Unknown => _unknownMembers;

    internal sealed override void RequireState() => _ = Own;

    internal sealed override void CopyNewState(IRaftCodec codec)
    {
        if (Own is not { } state || HasNoParts) return;

        // A copy would equal no constant, lack what is not stored, and have run the getters.
        if (Assignments == 0 && (codec as IStateCodec)?.ShareObjects(state, NewState()) == false) return;
        try
        {
            var written = codec is IStateCodec states ? states.WriteState(state, unknown: null) : codec.Write(state);
            Own = codec.Read<TState>(new ReadOnlySequence<byte>(written));
        }
        catch (Exception) when (!ReferenceEquals(state, NewState()))
        {
            // A state of its own need not be valid before its first command has filled it.
        }
    }

    internal sealed override bool DiffersFromNewState(IStateCodec codec) =>
        codec.HashOf(Own) is var own && own != codec.HashOf(NewState()) && own == codec.HashOf(Own);

    internal sealed override Action LendNewState(IRaftCodec codec)
    {
        var (own, isAssigned) = (Own, Assignments > 0);
        if (isAssigned) CopyNewState(codec);
        return () =>
        {
            Own = isAssigned ? own : NewState();
            CopyNewState(codec);
        };
    }

    internal sealed override ulong? HashState(IStateCodec codec) => HasNoParts ? 0 : codec.HashOf(_state);

    internal sealed override byte[] WriteFields(IStateCodec codec) => codec.WriteFields(Own);

    internal sealed override bool MayBeNullIn(Type actor) => DefaultState<TState>.MayBeNullIn(actor);

    internal sealed override void Load(IRaftCodec codec, ReadOnlyMemory<byte> state)
    {
        (Own, _unknownMembers) = codec is IStateCodec states
            ? (states.ReadState<TState>(state, out var unknown), unknown)
            : (codec.Read<TState>(new ReadOnlySequence<byte>(state)), null);
        _stored ??= new StoredState(codec, state);
    }

    internal sealed override void Adopt(object state) => (Own, _unknownMembers) = ((TState)state, null);

    internal sealed override void Withhold(ActorFailedException why) => (_state, _hasState, Unreadable) = (default, false, why);

    internal sealed override ReadOnlyMemory<byte> Save(IRaftCodec codec)
    {
        if (codec is not IStateCodec states) return codec.Write(Own);
        RequireUnchangedFields?.Invoke();
        return (_stored = new StoredState(codec, states.WriteState(Own, _unknownMembers))).Bytes;
    }

    /// <summary>Reading a state that can't change loses nothing.</summary>
    private TState ReadLate()
    {
        if (Unreadable is { } why) throw why;
        var stored = _stored;
        var copy = stored is null ? NewState() : stored.Codec.Read<TState>(new ReadOnlySequence<byte>(stored.Bytes));
        var isImmutable = copy is null || (stored?.Codec as IStateCodec)?.IsImmutable(typeof(TState), copy) == true;
        return isImmutable ? copy : throw Refusal();
    }

    private Exception Refusal() => (Exception?)Unreadable ?? Late(nameof(State));

    private sealed record StoredState(IRaftCodec Codec, ReadOnlyMemory<byte> Bytes);
}
