using System.Buffers;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors;

/// <summary>The base of all replicated actors. Derive from <see cref="ReplicatedActor{TState}"/>.</summary>
public abstract class ReplicatedActor
{
    internal abstract Type StateType { get; }

    /// <summary>The state; null if none has been loaded or created.</summary>
    internal abstract object? CurrentState { get; }

    /// <summary>Throws if a handler has changed a collection in a field, which would be lost; null if there is none.</summary>
    internal Action? RequireUnchangedFields { get; set; }

    /// <summary>If set, it learns of such a change instead, and the command succeeds as it did in db5aba17.</summary>
    internal Action<string>? OnChangedField { get; set; }

    /// <summary>What a use of the state throws, because the stored one can't be read; otherwise null.</summary>
    internal ActorFailedException? Unreadable { get; private protected set; }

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
/// A handler is a public method <c>Handle</c> with a command or query as its first parameter, which returns the result of that
/// message, or a task of it. It may also have an <see cref="ActorContext"/> and a <see cref="CancellationToken"/> as parameters.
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
    where TState : class
{
    private TState? _state;
    private object? _unknownMembers;

    /// <summary>The state. A new actor has <see cref="NewState"/>.</summary>
    protected TState State
    {
        get => _state ??= Unreadable is { } why ? throw why : NewState();
        set => _state = value;
    }

    /// <summary>Creates the state of a new actor: by default with the constructor whose parameters are all optional.</summary>
    protected virtual TState NewState() => DefaultState<TState>.Create();

    internal sealed override Type StateType => typeof(TState);

    internal sealed override object? CurrentState => _state;

    internal sealed override void RequireState() => _ = State;

    internal sealed override void Load(IRaftCodec codec, ReadOnlyMemory<byte> state) =>
        (_state, _unknownMembers) = codec is IStateCodec states
            ? (states.ReadState<TState>(state, out var unknown), unknown)
            : (codec.Read<TState>(new ReadOnlySequence<byte>(state)), null);

    internal sealed override void Adopt(object state) => (_state, _unknownMembers) = ((TState)state, null);

    internal sealed override void Withhold(ActorFailedException why) => (_state, Unreadable) = (null, why);

    internal sealed override ReadOnlyMemory<byte> Save(IRaftCodec codec)
    {
        if (codec is not IStateCodec states) return codec.Write(State);
        RequireUnchangedFields?.Invoke();
        return states.WriteState(State, _unknownMembers);
    }
}
