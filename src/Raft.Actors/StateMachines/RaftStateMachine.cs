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
/// <param name="codec">Writes and reads the values.</param>
public abstract class RaftStateMachine<TCommand, TResult, TQuery, TAnswer>(IRaftCodec codec) : IStateMachine, IHasCodec
{
    /// <summary>Writes and reads the values.</summary>
    protected IRaftCodec Codec => codec;

    IRaftCodec IHasCodec.Codec => codec;

    /// <inheritdoc cref="IStateMachine.Apply"/>
    /// <returns>The result for the client.</returns>
    protected abstract TResult Apply(CommandContext context, TCommand command);

    /// <inheritdoc cref="IStateMachine.Query"/>
    /// <returns>The answer for the client.</returns>
    protected abstract TAnswer Query(TQuery query);

    /// <summary>
    /// The result of a command that the codec can't read, perhaps because a newer version of the program sent it. The state must
    /// not change.
    /// </summary>
    protected abstract TResult Unreadable { get; }

    /// <inheritdoc/>
    public abstract void TakeSnapshot(IBufferWriter<byte> snapshot);

    /// <inheritdoc/>
    public abstract void Restore(ReadOnlySequence<byte> snapshot);

    /// <inheritdoc/>
    ReadOnlyMemory<byte> IStateMachine.Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        TCommand? typed = default;
        try
        {
            typed = codec.Read<TCommand>(new ReadOnlySequence<byte>(command));
            (context.CommandType, context.IsUnreadable) = (typed?.GetType(), typed is null);
        }
        catch (FormatException)
        {
            // An exception would stop this node and all others, for good.
            context.IsUnreadable = true;
        }

        return context.IsUnreadable ? WriteUnreadable() : codec.Write(Apply(context, typed!));
    }

    /// <inheritdoc/>
    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query) =>
        codec.Write(Query(codec.Read<TQuery>(new ReadOnlySequence<byte>(query))));

    internal virtual ReadOnlyMemory<byte> WriteUnreadable() => codec.Write(Unreadable);
}

/// <summary>A state machine whose clients can use its codec.</summary>
internal interface IHasCodec
{
    IRaftCodec Codec { get; }
}
