using System.Buffers;

namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine with typed commands and queries; see <see cref="IStateMachine"/> for what it must and must not do. Its clients
/// are <see cref="Clients.RaftClient{TCommand,TResult,TQuery,TAnswer}"/>.
/// </summary>
/// <example>
/// <code>
/// [JsonSerializable(typeof(int)), JsonSerializable(typeof(long))]
/// internal sealed partial class CounterTypes : JsonSerializerContext;
///
/// internal sealed class Counter() : RaftStateMachine&lt;int, long, int, long&gt;(new JsonRaftCodec(CounterTypes.Default))
/// {
///     private long _value;
///
///     protected override long Apply(CommandContext context, int command) =&gt; _value += command;
///
///     protected override long Query(int query) =&gt; _value;
///
///     protected override long Unreadable =&gt; _value;
///
///     public override void TakeSnapshot(IBufferWriter&lt;byte&gt; snapshot) =&gt; Codec.Write(snapshot, _value);
///
///     public override void Restore(ReadOnlySequence&lt;byte&gt; snapshot) =&gt; _value = Codec.Read&lt;long&gt;(snapshot);
/// }
/// </code>
/// </example>
/// <typeparam name="TCommand">The type of all commands.</typeparam>
/// <typeparam name="TResult">The type of their results.</typeparam>
/// <typeparam name="TQuery">The type of all queries.</typeparam>
/// <typeparam name="TAnswer">The type of their answers.</typeparam>
public abstract class RaftStateMachine<TCommand, TResult, TQuery, TAnswer> : IStateMachine, IHasCodec
{
    private readonly CheckedCommands _commands;

    /// <summary>Creates a state machine.</summary>
    /// <param name="codec">Writes and reads the values.</param>
    protected RaftStateMachine(IRaftCodec codec)
    {
        Exact = new ExactCodec(codec);
        _commands = new CheckedCommands(Exact, typeof(TCommand), bytes => Exact.Read<TCommand>(bytes, ReadAs.Request));
    }

    /// <summary>
    /// Writes and reads the values. While a node restores a snapshot, a <see cref="JsonRaftCodec"/> throws rather than lose or
    /// alter a stored member.
    /// </summary>
    protected IRaftCodec Codec => Exact;

    internal ExactCodec Exact { get; }

    IRaftCodec IHasCodec.Codec => Exact.Plain;

    CheckedCommands IHasCodec.Commands => _commands;

    /// <inheritdoc cref="IStateMachine.Apply"/>
    /// <returns>The result for the client.</returns>
    protected abstract TResult Apply(CommandContext context, TCommand command);

    /// <inheritdoc cref="IStateMachine.Query"/>
    /// <returns>The answer for the client.</returns>
    protected abstract TAnswer Query(TQuery query);

    /// <summary>
    /// The result of a command that the codec can't read, and that a leader of release 0.5 or earlier has appended. Later leaders
    /// refuse such a command. The state must not change.
    /// </summary>
    protected abstract TResult Unreadable { get; }

    /// <inheritdoc/>
    public abstract void TakeSnapshot(IBufferWriter<byte> snapshot);

    /// <inheritdoc/>
    public abstract void Restore(ReadOnlySequence<byte> snapshot);

    /// <inheritdoc/>
    ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (!_commands.TryRead(context, command, out TCommand typed)) return WriteUnreadable();
        context.CommandType = typed!.GetType();
        return Exact.WriteResult(context, Apply(context, typed));
    }

    /// <inheritdoc/>
    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query)
    {
        var answer = Exact.WriteChecked(Query(Exact.Read<TQuery>(query, ReadAs.Request)), out var loss);
        return loss is null ? answer : throw new FormatException(loss);
    }

    internal virtual ReadOnlyMemory<byte> WriteUnreadable() => Exact.Plain.Write(Unreadable);
}

/// <summary>A typed state machine.</summary>
internal interface IHasCodec
{
    /// <summary>The codec for its clients.</summary>
    IRaftCodec Codec { get; }

    CheckedCommands Commands { get; }
}
