using System.Buffers;
using System.Text.Json;
using Google.Protobuf.WellKnownTypes;
using Raft.Actors.Execution;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.States;

namespace Raft.Hosting;

/// <summary>
/// A state machine whose snapshots are its <see cref="State"/> as JSON, so it needs only <c>Apply</c> and <c>Query</c>. Every
/// node runs them, so they may use no clock, no random numbers and no I/O. The state has the rules of an actor's: what JSON would
/// lose is refused.
/// </summary>
/// <example>
/// <code>
/// public sealed class Tickets : RaftStateMachine&lt;HashSet&lt;string&gt;, string, bool, string, bool&gt;
/// {
///     protected override bool Apply(CommandContext context, string seat) =&gt; State.Add(seat);
///
///     protected override bool Query(string seat) =&gt; State.Contains(seat);
/// }
/// </code>
/// </example>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <typeparam name="TCommand">The type of all commands.</typeparam>
/// <typeparam name="TResult">The type of their results.</typeparam>
/// <typeparam name="TQuery">The type of all queries.</typeparam>
/// <typeparam name="TAnswer">The type of their answers.</typeparam>
public abstract class RaftStateMachine<TState, TCommand, TResult, TQuery, TAnswer>
    : RaftStateMachine<TCommand, TResult, TQuery, TAnswer>, IHasCapabilities
{
    private static readonly Lazy<StateCodec> Checked = new(() =>
    {
        var json = new JsonRaftCodec(JsonSerializerOptions.Default);
        StoredJson.Require(json, [typeof(TState), typeof(TCommand), typeof(TResult), typeof(TQuery), typeof(TAnswer)]);
        return StateCodec.AfterCommit(json);
    });

    private object? _unknownMembers;

    /// <summary>Begins with the state that a new actor would have.</summary>
    /// <exception cref="ActorDefinitionException">JSON does not keep one of the types, or the state can't be created.</exception>
    protected RaftStateMachine()
        : this(DefaultState<TState>.Create())
    {
    }

    /// <summary>Begins with a state.</summary>
    /// <param name="empty">The state before the first command. It must be the same on all nodes, and in all later builds.</param>
    /// <exception cref="ActorDefinitionException">JSON does not keep one of the types.</exception>
    protected RaftStateMachine(TState empty)
        : base(new StateJson(Checked.Value))
    {
        State = empty;
        Exact.AddToSnapshots(typeof(TState));
    }

    /// <summary>The state. Only <c>Apply</c> may change it.</summary>
    public TState State { get; protected set; }

    /// <summary>It is not used: the client throws if the leader can't read its command.</summary>
    protected sealed override TResult Unreadable => default!;

    private static TypeGraph Graph => Checked.Value.GraphOf(typeof(TState))!;

    Capabilities IHasCapabilities.Capabilities => new()
    {
        Commands = ((IHasCodec)this).Commands,
        CaptureCanonical = () =>
            StateHash.Of(Graph, State) is { } hash ? JoinedCapture.Of(new UInt64Value { Value = hash }) : null,
        Build = StateHash.BuildOf(Graph, GetType()),
    };

    /// <inheritdoc/>
    public sealed override void TakeSnapshot(IBufferWriter<byte> snapshot) =>
        snapshot.Write(Checked.Value.WriteState(State, _unknownMembers).Span);

    /// <inheritdoc/>
    public sealed override void Restore(ReadOnlySequence<byte> snapshot)
    {
        var bytes = snapshot.ToArray();
        var state = Checked.Value.ReadState<TState>(bytes, out var unknown);
        Exact.Require(bytes, state, ReadAs.Extensible, Exact.SnapshotCodes);
        (State, _unknownMembers) = (state, unknown);
    }

    internal sealed override ReadOnlyMemory<byte> WriteUnreadable() => default;
}
