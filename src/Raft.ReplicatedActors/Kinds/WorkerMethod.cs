using System.Linq.Expressions;
using System.Reflection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>A method of a stateless worker. Thread-safe.</summary>
/// <param name="method">Its form.</param>
/// <param name="message">The type of its message.</param>
internal abstract class WorkerMethod(HandlerMethod method, Type message)
{
    /// <summary>The method of the interface.</summary>
    public MethodInfo Declared { get; } = method.Declared!;

    /// <summary>The name of its message, which the spans of an actor have too.</summary>
    public string MessageName { get; } = StoredNameAttribute.Of(message);

    public bool IsCommand { get; } = message.IsAssignableTo(typeof(ICommand));

    public bool TakesToken { get; } = method.Declared!.GetParameters().Any(one => one.ParameterType == typeof(CancellationToken));

    /// <summary>The types of the message and of its result.</summary>
    public IEnumerable<Type> Types => method.Result == typeof(void) ? [message] : [message, method.Result];

    public static WorkerMethod Of(HandlerMethod method, Type message) => (WorkerMethod)Activator.CreateInstance(
        typeof(WorkerMethod<,>).MakeGenericType(message, method.Result == typeof(void) ? typeof(NoResult) : method.Result),
        method)!;

    /// <summary>Whether its callers get an exception as it is.</summary>
    public bool Declares(Exception failure) => method.Throws.Any(type => type.IsInstanceOfType(failure));
}

/// <inheritdoc/>
/// <typeparam name="TResult">The type of the result; <see cref="NoResult"/> for none.</typeparam>
internal abstract class WorkerMethod<TResult>(HandlerMethod method, Type message) : WorkerMethod(method, message)
{
    /// <summary>Returns a result that shares nothing mutable with the worker.</summary>
    /// <param name="codec">Copies it. This may throw anything.</param>
    /// <param name="result">The worker's result.</param>
    /// <param name="reader">The client for the references in the copy; null for that of the running handler.</param>
    public static TResult CopyResult(IRaftCodec codec, TResult result, IActorClient? reader) =>
        Shareable<TResult>.Is(result) ? result : Copy(codec, result, WrittenAs.Value, reader);

    /// <summary>Does for a message what <see cref="CopyResult"/> does.</summary>
    public abstract object CopyMessage(IRaftCodec codec, object message, IActorClient reader);

    /// <param name="worker">The object.</param>
    /// <param name="message">The message.</param>
    /// <param name="token">Null unless <see cref="WorkerMethod.TakesToken"/>.</param>
    public abstract ValueTask<TResult> RunAsync(StatelessWorker worker, object message, CancellationToken? token);

    protected static T Copy<T>(IRaftCodec codec, T value, WrittenAs purpose, IActorClient? reader)
    {
        var written = codec.WriteShared(value, purpose);
        var outer = ReferenceConverter.Exchange(reader);
        try
        {
            return codec.ReadShared<T>(written);
        }
        finally
        {
            ReferenceConverter.Exchange(outer);
        }
    }
}

/// <inheritdoc/>
internal sealed class WorkerMethod<TMessage, TResult>(HandlerMethod method) : WorkerMethod<TResult>(method, typeof(TMessage))
    where TMessage : class
{
    private readonly Func<StatelessWorker, TMessage, ActorContext?, ValueTask<TResult>> _run =
        method.Compile<StatelessWorker, TMessage, TResult>();

    private readonly Func<TMessage, bool> _isShareable = CompileCheck();

    public override object CopyMessage(IRaftCodec codec, object message, IActorClient reader) =>
        _isShareable((TMessage)message) ? message : Copy(codec, (TMessage)message, WrittenAs.Arguments, reader);

    public override ValueTask<TResult> RunAsync(StatelessWorker worker, object message, CancellationToken? token) =>
        _run(worker, (TMessage)message, token is { } given ? new ActorContext(worker.Name) { CancellationToken = given } : null);

    /// <summary>Looks at each argument, because the declared type of an unsealed record proves nothing.</summary>
    private static Func<TMessage, bool> CompileCheck()
    {
        var message = Expression.Parameter(typeof(TMessage));
        var checks = typeof(TMessage).GetProperties().Select(argument => Expression.Call(
            typeof(Shareable<>).MakeGenericType(argument.PropertyType), nameof(Shareable<>.Is), typeArguments: null,
            Expression.Property(message, argument)));
        var all = checks.Aggregate<Expression, Expression>(Expression.Constant(true), Expression.AndAlso);
        return Expression.Lambda<Func<TMessage, bool>>(all, message).Compile();
    }
}

/// <summary>Says whether a caller and a worker may have the same value, because neither can change it.</summary>
/// <typeparam name="T">Its declared type.</typeparam>
internal static class Shareable<T>
{
    private static readonly bool IsAlways = typeof(T).IsSealed && Immutability.IsDeep(typeof(T));

    public static bool Is(T value) => IsAlways || value is null || Immutability.IsDeep(value.GetType());
}
