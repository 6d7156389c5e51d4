using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>An event on its way to a subscriber of its base class or interface, which JSON would not read as its class.</summary>
/// <typeparam name="TEvent">The type of the subscription.</typeparam>
/// <typeparam name="TClass">The class of the event.</typeparam>
/// <param name="Value">The event.</param>
[StoredName(nameof(IActorSubscriber<>.OnEventAsync))]
internal sealed record DerivedEventCall<TEvent, TClass>(TClass Value) : ICommand;

/// <summary>The same on its way to a topic.</summary>
/// <inheritdoc cref="DerivedEventCall{TEvent, TClass}" path="/*[not(self::summary)]"/>
[StoredName(IPublishCall.Name)]
internal sealed record DerivedPublishCall<TEvent, TClass>(TClass Value) : ICommand;

/// <summary>Makes the handlers for such messages to one class of actors. Thread-safe.</summary>
/// <param name="actor">The class.</param>
/// <param name="handlers">Its own handlers.</param>
/// <param name="assemblies">The assemblies of all actors.</param>
internal sealed class DerivedEvents(Type actor, IEnumerable<MessageHandler> handlers, Assembly[] assemblies)
{
    /// <summary>Senders can bring any number of names.</summary>
    private const int MaxNames = 4096;

    private readonly ConcurrentDictionary<string, MessageHandler?> _found = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, Type> _publishing = new();

    /// <summary>Whether JSON can't read the type of a handler's events, so that its own message is never stored.</summary>
    public static bool IsAlwaysDerived(MessageHandler handler) => EventsOf(handler) is { IsAbstract: true } wanted
        && !wanted.IsDefined(typeof(JsonDerivedTypeAttribute), inherit: false);

    /// <summary>Returns the handler of a message by its full name; null unless the program has exactly one such class.</summary>
    public MessageHandler? Find(string full) =>
        _found.TryGetValue(full, out var known) ? known
        : (EventWrapper.EventIn(full) ?? EventWrapper.EventIn(full, IPublishCall.Name)) is not { } name ? null
        : _found.Count < MaxNames ? _found.GetOrAdd(full, Create(full, name))
        : Create(full, name);

    /// <summary>Returns the handler that publishes events of a class to a topic; null if a leader would not find it.</summary>
    /// <param name="declared">The handler for the type of the topic's events.</param>
    /// <param name="value">The class.</param>
    /// <param name="isInClient">Whether this process is no node, and so does not know which classes those have.</param>
    public MessageHandler? ForPublishing(MessageHandler declared, Type value, bool isInClient)
    {
        var message = _publishing.GetOrAdd(value, static (type, handler) => MessageOf(handler, type), declared);
        var full = StoredName.Of(message).Full;
        return isInClient ? _found.GetOrAdd(full, _ => Create(declared.Method, message))
            : Find(full) is { } found && found.Message == message ? found
            : null;
    }

    private static Type? EventsOf(MessageHandler handler) => handler.Message.IsAssignableTo(typeof(IPublishCall))
        ? handler.Message.GenericTypeArguments[0]
        : EventWrapper.EventOf(handler.Message);

    private static Type MessageOf(MessageHandler declared, Type value) =>
        (declared.Message.IsAssignableTo(typeof(IPublishCall)) ? typeof(DerivedPublishCall<,>) : typeof(DerivedEventCall<,>))
            .MakeGenericType(declared.Message.GenericTypeArguments[0], value);

    private MessageHandler Create(HandlerMethod method, Type message) =>
        HandlerFinder.Create(actor.IsInterface ? typeof(ReplicatedActor) : actor, method, message, StoredName.Of(message).Local);

    private MessageHandler? Create(string full, string name)
    {
        var candidates = (
            from handler in handlers
            let wanted = EventsOf(handler)
            where wanted is not null
            from type in ProgramTypes.WithLocalName(StoredName.LocalOf(name), [.. assemblies, wanted.Assembly])
            where type.IsAssignableTo(wanted) && !type.IsAbstract && !type.IsByRefLike
                && (!Fields.IsOfDotNet(type) || PlainTypes.IsScalar(type))
            let message = MessageOf(handler, type)
            // A subscriber may have handled the class itself in an earlier build, and such a message has the same JSON.
            where StoredName.LocalOf(StoredName.Of(message).Full) == StoredName.LocalOf(full)
                || full == $"{handler.StoredName.Short}<{StoredName.Of(type).Full}>"
            select (handler.Method, Message: message)).ToArray();
        var exact = Array.FindAll(candidates, one => StoredName.Of(one.Message).Full == full);
        return (exact.Length > 0 ? exact : candidates) is [var only] ? Create(only.Method, only.Message) : null;
    }
}
