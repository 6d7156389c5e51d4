using System.Reflection;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Finds the handlers of an actor's class, and explains what is wrong with a method that can't be one.</summary>
internal static class HandlerFinder
{
    private const string MethodName = "Handle";

    private static readonly MethodInfo Subscription =
        typeof(HandlerFinder).GetMethod(nameof(Handle), BindingFlags.Static | BindingFlags.NonPublic)!;

    /// <summary>Returns the handlers by the type of their message.</summary>
    /// <param name="actor">A class; or for a client an interface, whose handlers are never run.</param>
    /// <param name="takesSubscribers">Whether other actors may subscribe to it.</param>
    /// <exception cref="ActorDefinitionException">A method can't be used, or there is none.</exception>
    public static IReadOnlyDictionary<Type, MessageHandler> Find(Type actor, bool takesSubscribers = false)
    {
        if (!actor.IsInterface) ActorFields.RequireNoState(actor);
        var hooks = new ActorHooks(actor);
        var found = OfInterfaces(actor, hooks).Concat(OfRecords(actor, hooks)).ToList();
        if (found.Count == 0)
            throw new ActorDefinitionException(
                $"{actor.Name} handles nothing: implement an interface that derives from IActor, or add a public method Handle "
                + "with a command (ICommand<T>) or query (IQuery<T>).");
        if (!actor.IsInterface && found.Exists(one => one.Message.IsAssignableTo(typeof(IPublishCall))))
            found.AddRange(OfTopic(actor, hooks));
        else if (takesSubscribers)
            found.Add((new(Subscription) { FollowsWait = hooks.MayWaitInActivation }, typeof(ChangeSubscription)));
        var (handlers, names) = (new Dictionary<Type, MessageHandler>(), new HashSet<string>(StringComparer.Ordinal));
        StoredName[] all = [.. found.Select(one => StoredName.Of(one.Message))];
        foreach (var (method, message) in found)
        {
            var name = StoredName.Of(message).Among(all);
            var handler = Create(actor.IsInterface ? typeof(ReplicatedActor) : actor, method, message, name);
            if (!names.Add(handler.StoredName.Full))
                throw new ActorDefinitionException(
                    $"{actor.Name} handles two messages named {handler.Name}: give one of them another [StoredName].");
            handlers.Add(message, handler);
        }

        return handlers;
    }

    /// <summary>A method of the program could publish past a topic's subscribers, or delete them.</summary>
    private static IEnumerable<(HandlerMethod Method, Type Message)> OfTopic(Type actor, ActorHooks hooks)
    {
        if (hooks.HasActivation || hooks.HasDeactivation || OfRecords(actor, hooks).Any()
            || ActorInterface.AllOf(actor).SelectMany(one => one.Methods).Any(one => !IsOfLibrary(actor, one.Method)))
            throw new ActorDefinitionException(
                $"{actor.Name} is a topic, so it must derive from Topic<TEvent> and have no handlers or hooks of its own: move "
                + "them to an actor that subscribes to it.");
        return actor.GetMethods(BindingFlags.Instance | BindingFlags.NonPublic)
            .Where(method => method.Name == MethodName && method.Module == Subscription.Module)
            .Select(method => (new HandlerMethod(method), method.GetParameters()[0].ParameterType));
    }

    private static bool IsOfLibrary(Type actor, MethodInfo declared) =>
        !actor.IsInterface && ImplementationOf(actor, declared).Module == Subscription.Module;

    private static IEnumerable<(HandlerMethod Method, Type Message)> OfInterfaces(Type actor, ActorHooks hooks)
    {
        foreach (var (declared, message) in ActorInterface.AllOf(actor).SelectMany(one => one.Methods))
        {
            var method = new HandlerMethod(ImplementationOf(actor, declared), declared)
            {
                NeverWaits = hooks.NeverWaits(declared.Name) || IsOfLibrary(actor, declared),
                FollowsWait = hooks.MayWaitInActivation,
                IsRelay = hooks.IsRelay(declared.Name),
                IsSetter = hooks.IsSetter(declared.Name),
                Mistake = hooks.MistakeIn(declared.Name),
            };
            yield return method.ProblemFor(method.Result, IsCommand(message)) is { } problem
                ? throw new ActorDefinitionException($"{actor.Name}.{declared.Name} {problem}.")
                : (method, message);
        }
    }

    private static IEnumerable<(HandlerMethod Method, Type Message)> OfRecords(Type actor, ActorHooks hooks)
    {
        var implementations = ActorInterface.AllOf(actor).SelectMany(one => one.Methods)
            .Select(one => ImplementationOf(actor, one.Method));
        foreach (var method in actor.GetMethods().Where(method => method.Name == MethodName).Except(implementations))
        {
            var message = method.GetParameters() is [var first, ..] ? first.ParameterType : null;
            var signature = $"{MethodName}({message?.Name.Split('`')[0]})";
            yield return message is null || Problem(method, message) is not null
                ? throw new ActorDefinitionException($"{actor.Name}.{MethodName}({message?.Name}) {Problem(method, message)}.")
                : (new HandlerMethod(method)
                {
                    FollowsWait = hooks.MayWaitInActivation,
                    IsRelay = hooks.IsRelay(signature),
                    IsSetter = hooks.IsSetter(signature),
                    Mistake = hooks.MistakeIn(signature),
                }, message);
        }
    }

    public static MethodInfo ImplementationOf(Type actor, MethodInfo declared)
    {
        if (actor.IsInterface) return declared;
        var map = actor.GetInterfaceMap(declared.DeclaringType!);
        return map.TargetMethods[Array.IndexOf(map.InterfaceMethods, declared)];
    }

    private static ChangeSubscription Handle(ChangeSubscription change, ActorContext context)
    {
        var made = change.Noted != 0 && context.Scope!.HasSubscriber(change.Noted) ? change with { Id = change.Noted } : change;
        context.Add(new ChangeSubscribers(made));
        return made;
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

    public static MessageHandler Create(Type actor, HandlerMethod form, Type message, string name)
    {
        var result = form.Result == typeof(void) ? typeof(NoResult) : form.Result;
        var since = form.Since ?? SinceAttribute.Of(message);
        var handler = typeof(MessageHandler<,,>).MakeGenericType(actor, message, result);
        return (MessageHandler)Activator.CreateInstance(handler, name, since, form)!;
    }
}
