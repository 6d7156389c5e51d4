using System.Linq.Expressions;
using System.Reflection;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The forms that the method of a handler may have, and how all of them are called in the same way.</summary>
/// <param name="method">The method of the actor's class; for a client, that of the interface.</param>
/// <param name="declared">The method of an interface that it implements; null for a method <c>Handle</c>.</param>
internal sealed class HandlerMethod(MethodInfo method, MethodInfo? declared = null)
{
    private readonly Type[] _others =
        declared is null ? [.. method.GetParameters().Skip(1).Select(parameter => parameter.ParameterType)] : [];

    private readonly Lazy<bool> _usesNoMapper = new(() => UserCode.OrDefault(() => MapperUse.IsRuledOut(method)));

    /// <inheritdoc cref="HandlerMethod" path="/param[@name='declared']/node()"/>
    public MethodInfo? Declared => declared;

    /// <summary>Whether it returns a task that has always ended.</summary>
    public bool NeverWaits { get; init; }

    /// <summary>Whether it awaits nothing but calls of actors.</summary>
    public bool IsRelay { get; init; }

    /// <summary>Whether the activation of its actor may wait, and so the handler with it.</summary>
    public bool FollowsWait { get; init; }

    /// <summary>Whether it always assigns a member of a new actor's state, if only its initial value.</summary>
    public bool IsSetter { get; init; }

    /// <summary>A mistake that the source generator has found in it, as a sentence; null for none.</summary>
    public string? Mistake { get; init; }

    /// <summary>The exceptions that its callers get as they are.</summary>
    public IEnumerable<Type> Throws => ((MemberInfo?[])(declared is null
            ? [method.GetParameters().FirstOrDefault()?.ParameterType]
            : [declared, declared.DeclaringType]))
        .SelectMany(member => member?.GetCustomAttributes<ThrowsAttribute>() ?? []).Select(one => one.Exception);

    public bool IsAsynchronous => FollowsWait || IsTransaction || (ReturnsTask && !NeverWaits);

    public bool MayUseMapper => !_usesNoMapper.Value;

    public bool UsesOnlyActors { get; } = Array.Exists(
        (MemberInfo?[])[method, method.DeclaringType, declared], one => one?.IsDefined(typeof(UsesOnlyActorsAttribute)) == true);

    /// <summary>Whether it is the tick of a timer, and stands for a transaction without having the attribute.</summary>
    public bool RunsTransaction { get; init; }

    public bool IsTransaction => RunsTransaction || Find<TransactionAttribute>() is not null;

    public bool FreesSpace => Find<FreesSpaceAttribute>() is not null
        || (declared is null && method.GetParameters()[0].ParameterType.IsDefined(typeof(FreesSpaceAttribute)));

    /// <summary>The version that introduced the method; null if it does not say.</summary>
    public int? Since => Find<SinceAttribute>()?.Version;

    public bool NeedsContext => declared is not null || _others.Length > 0;

    /// <summary>What the method returns, or what its task has; <c>void</c> for nothing.</summary>
    public Type Result { get; } = ResultOf(method.ReturnType);

    /// <summary>The names of the tuples in <see cref="Result"/>; null for none.</summary>
    public string?[]? ResultTuples => TupleNames.OfResult(declared) ?? TupleNames.OfResult(method);

    private bool ReturnsTask => Result != method.ReturnType;

    /// <summary>Says what is wrong with the method, as the rest of a sentence about it; null if nothing is.</summary>
    /// <param name="result">The result of its message.</param>
    /// <param name="isCommand">Whether that is a command.</param>
    public string? ProblemFor(Type result, bool isCommand) =>
        Result != result ? $"returns {Result.Name}, but the message says {result.Name}"
        : !ReturnsTask && MethodCode.IsAsync(method)
            ? "is async void, so nobody can wait for it: return Task"
        : _others.Distinct().Count(type => type == typeof(ActorContext) || type == typeof(CancellationToken)) != _others.Length
            ? "may have only the message, an ActorContext and a CancellationToken as parameters"
        : IsTransaction && !(isCommand && ReturnsTask) ? "is a [Transaction], which must handle a command and return a task"
        : null;

    /// <summary>Returns the method as a function, whose context may be null unless <see cref="NeedsContext"/>.</summary>
    /// <typeparam name="TActor">The actor's class.</typeparam>
    /// <typeparam name="TMessage">The type of the message.</typeparam>
    /// <typeparam name="TResult">The type of the result; <see cref="NoResult"/> for none.</typeparam>
    public Func<TActor, TMessage, ActorContext?, ValueTask<TResult>> Compile<TActor, TMessage, TResult>()
    {
        var (actor, message) = (Expression.Parameter(typeof(TActor)), Expression.Parameter(typeof(TMessage)));
        var context = Expression.Parameter(typeof(ActorContext));
        var token = Expression.Property(context, nameof(ActorContext.CancellationToken));
        var arguments = _others.Select(type => type == typeof(ActorContext) ? (Expression)context : token).Prepend(message);
        var call = declared is not null
            ? Expression.Call(Expression.Convert(actor, declared.DeclaringType!), declared, ArgumentsIn(message, token))
            : Expression.Call(method.IsStatic ? null : actor, method, arguments);
        var task = typeof(ValueTask<TResult>);
        Expression body = call.Type == task ? call
            : call.Type == typeof(void) ? Expression.Block(call, Expression.Default(task))
            : Result != typeof(TResult) ? Expression.Call(typeof(HandlerMethod), nameof(WithoutResultAsync), null, Untyped(call))
            : Expression.New(task.GetConstructors().First(one => Takes(one, call.Type)), call);
        return Expression.Lambda<Func<TActor, TMessage, ActorContext?, ValueTask<TResult>>>(body, actor, message, context)
            .Compile();
    }

    private static bool Takes(ConstructorInfo constructor, Type argument) =>
        constructor.GetParameters() is [var only] && only.ParameterType == argument;

    /// <summary>The method of a timer may have a result, which nobody gets.</summary>
    private static Expression Untyped(Expression task) =>
        task.Type.IsValueType ? task : Expression.New(typeof(ValueTask).GetConstructor([typeof(Task)])!, task);

    private static async ValueTask<NoResult> WithoutResultAsync(ValueTask task)
    {
        await task.ConfigureAwait(true);
        return default;
    }

    private static Type ResultOf(Type returned) =>
        returned == typeof(Task) || returned == typeof(ValueTask) ? typeof(void)
        : returned.IsGenericType && returned.GetGenericTypeDefinition() is var task
            && (task == typeof(Task<>) || task == typeof(ValueTask<>))
            ? returned.GetGenericArguments()[0]
        : returned;

    private T? Find<T>()
        where T : Attribute => method.GetCustomAttribute<T>() ?? declared?.GetCustomAttribute<T>();

    /// <summary>The generated record has the method's parameters in their order, without the token.</summary>
    private Expression[] ArgumentsIn(ParameterExpression message, Expression token)
    {
        var values = new Queue<ParameterInfo>(message.Type.GetConstructors().Single().GetParameters());
        return Array.ConvertAll(declared!.GetParameters(), parameter => parameter.ParameterType == typeof(CancellationToken)
            ? token
            : Expression.Convert(
                Expression.Property(message, message.Type.GetProperty(values.Dequeue().Name!)!), parameter.ParameterType));
    }
}
