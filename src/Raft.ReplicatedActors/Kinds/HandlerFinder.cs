using System.Reflection;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Finds the handlers of an actor's class, and explains what is wrong with a method that can't be one.</summary>
internal static class HandlerFinder
{
    private const string MethodName = "Handle";

    private static readonly MethodInfo Generic = typeof(HandlerFinder)
        .GetMethods(BindingFlags.Static | BindingFlags.NonPublic)
        .Single(method => method is { Name: nameof(Create), IsGenericMethodDefinition: true });

    /// <summary>Returns the handlers by the type of their message.</summary>
    /// <exception cref="ActorDefinitionException">A method can't be used, or there is none.</exception>
    public static IReadOnlyDictionary<Type, MessageHandler> Find(Type actor)
    {
        ActorFields.RequireNoState(actor);
        var handlers = new Dictionary<Type, MessageHandler>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        var methods = Array.FindAll(actor.GetMethods(), method => method.Name == MethodName);
        StoredName[] all =
            [.. methods.SelectMany(one => one.GetParameters().Take(1)).Select(p => StoredName.Of(p.ParameterType))];
        foreach (var method in methods)
        {
            var message = method.GetParameters() is [var first, ..] ? first.ParameterType : null;
            if (message is null || Problem(method, message) is { } problem)
                throw new ActorDefinitionException($"{actor.Name}.{MethodName}({message?.Name}) {Problem(method, message)}.");
            var handler = Create(actor, method, message, StoredName.Of(message).Among(all));
            if (!names.Add(handler.StoredName.Full))
                throw new ActorDefinitionException(
                    $"{actor.Name} handles two messages named {handler.Name}: give one of them another [StoredName].");
            handlers.Add(message, handler);
        }

        return handlers.Count > 0 ? handlers : throw new ActorDefinitionException(
            $"{actor.Name} handles nothing: add a public method Handle with a command (ICommand<T>) or query (IQuery<T>).");
    }

    /// <summary>The type of a message's result; null if the type is no message, or has several.</summary>
    private static Type? ResultOf(Type message)
    {
        var results = message.GetInterfaces()
            .Where(i => i.IsGenericType && (i.GetGenericTypeDefinition() == typeof(ICommand<>) || IsQuery(i)))
            .Select(i => i.GetGenericArguments()[0])
            .ToArray();
        return results.Length == 1 ? results[0] : results.Length == 0 && IsCommand(message) ? typeof(void) : null;
    }

    private static bool IsQuery(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IQuery<>);

    private static bool IsCommand(Type message) => typeof(ICommand).IsAssignableFrom(message);

    private static string? Problem(MethodInfo method, Type? message)
    {
        if (method.IsStatic) return "is static, and an actor's state is not";
        if (message is null) return "has no message: its first parameter must be a command or a query";
        if (ResultOf(message) is not { } result) return "needs a message that is an ICommand, an ICommand<T> or an IQuery<T>";
        return new HandlerMethod(method).ProblemFor(result, IsCommand(message));
    }

    private static MessageHandler Create(Type actor, MethodInfo method, Type message, string name)
    {
        var form = new HandlerMethod(method);
        var result = form.Result == typeof(void) ? typeof(NoResult) : form.Result;
        var since = method.GetCustomAttribute<SinceAttribute>()?.Version ?? SinceAttribute.Of(message);
        return (MessageHandler)Generic.MakeGenericMethod(actor, message, result).Invoke(null, [form, name, since])!;
    }

    private static MessageHandler<TActor, TMessage, TResult> Create<TActor, TMessage, TResult>(
        HandlerMethod method, string name, int since)
        where TActor : ReplicatedActor => new(name, since, method);
}
