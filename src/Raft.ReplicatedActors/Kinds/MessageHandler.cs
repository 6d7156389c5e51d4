using System.Reflection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>A handler of an actor's class, for one type of message.</summary>
/// <param name="name">The name of the message in the log.</param>
/// <param name="type">The type of the message.</param>
/// <param name="since">The version of the program that introduced it.</param>
/// <param name="method">The method.</param>
internal abstract class MessageHandler(string name, Type type, int since, HandlerMethod method)
{
    /// <summary>The shortest name that tells the message from the others of its kind. A new handler can change it.</summary>
    public string Name => name;

    /// <summary>The names of the message's type, which depend on no other handler.</summary>
    public StoredName StoredName { get; } = StoredName.Of(type);

    /// <summary>The full name for a message that may outlast this build; empty if <see cref="Name"/> is the same.</summary>
    public string FullType => StoredName.Full == name ? "" : StoredName.Full;

    public int Since => since;

    public HandlerMethod Method => method;

    /// <summary>The method of an interface; null for a method <c>Handle</c>.</summary>
    public MethodInfo? Declared { get; } = method.Declared;

    /// <summary>The handler as the program has it, for errors.</summary>
    public string Signature => Declared?.Name ?? $"Handle({name})";

    /// <summary>The name of its method in an interface, or else of its message: for spans and log scopes.</summary>
    public string MethodName { get; } = method.Declared?.Name ?? name;

    /// <summary>Whether it may wait.</summary>
    public bool IsAsynchronous { get; } = method.IsAsynchronous;

    public bool IsTransaction { get; } = method.IsTransaction;

    /// <summary>Whether it may await something other than actors, such as an HTTP request.</summary>
    public bool MayWorkOutside { get; set; } =
        method.IsAsynchronous && (!method.IsRelay || method.FollowsWait || method.IsTransaction);

    /// <summary>Whether commands that it sends can take effect without its own.</summary>
    public bool CanAwaitCommands => IsCommand && IsAsynchronous && !IsTransaction;

    public bool NeedsContext { get; } = method.NeedsContext;

    public bool FreesSpace { get; } = method.FreesSpace;

    /// <inheritdoc cref="IUnfiltered"/>
    public bool IsUnfiltered { get; } = typeof(IUnfiltered).IsAssignableFrom(type);

    /// <summary>Whether it takes commands; otherwise it takes queries.</summary>
    public bool IsCommand { get; } = typeof(ICommand).IsAssignableFrom(type);

    /// <summary>The type of the message.</summary>
    public Type Message { get; } = type;

    /// <summary>The type of its result; null if it has none.</summary>
    public virtual Type? Result => null;

    /// <summary>The types of the message and of its result.</summary>
    public abstract IEnumerable<Type> Types { get; }

    /// <summary>Writes a message that the handler takes.</summary>
    public abstract ReadOnlyMemory<byte> Encode(IRaftCodec codec, object message);

    /// <summary>Reads a message that the handler takes.</summary>
    public abstract object Decode(IRaftCodec codec, ReadOnlyMemory<byte> message);

    /// <summary>Handles a message, unless <see cref="IsAsynchronous"/>.</summary>
    /// <param name="codec">Reads the message and writes the result.</param>
    /// <param name="actor">The actor.</param>
    /// <param name="message">The bytes of the message.</param>
    /// <param name="context">The context; it may be null unless <see cref="NeedsContext"/>.</param>
    /// <returns>The bytes of the result.</returns>
    /// <exception cref="FormatException">The bytes are no such message.</exception>
    public abstract ReadOnlyMemory<byte> Handle(
        IRaftCodec codec, ReplicatedActor actor, ReadOnlyMemory<byte> message, ActorContext? context);

    /// <summary>Handles a message with a handler of any form.</summary>
    /// <inheritdoc cref="Handle"/>
    public abstract ValueTask<ReadOnlyMemory<byte>> HandleAsync(
        IRaftCodec codec, ReplicatedActor actor, ReadOnlyMemory<byte> message, ActorContext? context);
}

/// <inheritdoc/>
/// <typeparam name="TActor">The actor's class.</typeparam>
/// <typeparam name="TMessage">The type of the message.</typeparam>
/// <typeparam name="TResult">The type of the result.</typeparam>
/// <param name="name">The name of the message in the log.</param>
/// <param name="since">The version of the program that introduced it.</param>
/// <param name="method">The method.</param>
internal sealed class MessageHandler<TActor, TMessage, TResult>(string name, int since, HandlerMethod method)
    : MessageHandler(name, typeof(TMessage), since, method)
    where TActor : ReplicatedActor
{
    private readonly Func<TActor, TMessage, ActorContext?, ValueTask<TResult>> _handle =
        method.Compile<TActor, TMessage, TResult>();

    public override Type? Result => typeof(TResult) == typeof(NoResult) ? null : typeof(TResult);

    public override IEnumerable<Type> Types => Result is null ? [typeof(TMessage)] : [typeof(TMessage), Result];

    public override ReadOnlyMemory<byte> Encode(IRaftCodec codec, object message) =>
        codec.WriteShared((TMessage)message, WrittenAs.Arguments);

    public override object Decode(IRaftCodec codec, ReadOnlyMemory<byte> message) => Read(codec, message)!;

    public override ReadOnlyMemory<byte> Handle(
        IRaftCodec codec, ReplicatedActor actor, ReadOnlyMemory<byte> message, ActorContext? context)
    {
        var handled = _handle((TActor)actor, Read(codec, message), context);
        return handled.IsCompleted
            ? Write(codec, handled.GetAwaiter().GetResult())
            : throw new InvalidOperationException($"The handler of {Name} is asynchronous.");
    }

    public override async ValueTask<ReadOnlyMemory<byte>> HandleAsync(
        IRaftCodec codec, ReplicatedActor actor, ReadOnlyMemory<byte> message, ActorContext? context) =>
        Write(codec, await _handle((TActor)actor, Read(codec, message), context).ConfigureAwait(true));

    private static ReadOnlyMemory<byte> Write(IRaftCodec codec, TResult result) =>
        typeof(TResult) == typeof(NoResult) ? default : codec.WriteShared(result);

    private TMessage Read(IRaftCodec codec, ReadOnlyMemory<byte> message) =>
        codec.ReadShared<TMessage>(message) ?? throw new FormatException($"A {Name} is null.");
}

/// <summary>Stands for the result of a command that has none.</summary>
internal readonly record struct NoResult;
