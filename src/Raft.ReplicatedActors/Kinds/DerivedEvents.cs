using System.Collections.Concurrent;
using System.Reflection;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>An event on its way to a subscriber of its base class or interface, which JSON would not read as its class.</summary>
/// <typeparam name="TEvent">The type of the subscription.</typeparam>
/// <typeparam name="TClass">The class of the event.</typeparam>
/// <param name="Value">The event.</param>
[StoredName(nameof(IActorSubscriber<>.OnEventAsync))]
internal sealed record DerivedEventCall<TEvent, TClass>(TClass Value) : ICommand;

/// <summary>Makes the handlers for such messages to one class of actors. Thread-safe.</summary>
/// <param name="actor">The class.</param>
/// <param name="handlers">Its own handlers.</param>
/// <param name="assemblies">The assemblies of all actors.</param>
internal sealed class DerivedEvents(Type actor, IEnumerable<MessageHandler> handlers, Assembly[] assemblies)
{
    /// <summary>Senders can bring any number of names.</summary>
    private const int MaxNames = 4096;

    private readonly ConcurrentDictionary<string, MessageHandler?> _found = new(StringComparer.Ordinal);

    /// <summary>Returns the handler of a message by its full name; null unless the program has exactly one such class.</summary>
    public MessageHandler? Find(string full) =>
        _found.TryGetValue(full, out var known) ? known
        : EventWrapper.EventIn(full) is not { } name ? null
        : _found.Count < MaxNames ? _found.GetOrAdd(full, Create(full, name))
        : Create(full, name);

    private MessageHandler? Create(string full, string name)
    {
        var candidates = (
            from handler in handlers
            let wanted = EventWrapper.EventOf(handler.Message)
            where wanted is not null
            from type in ProgramTypes.WithLocalName(StoredName.LocalOf(name), [.. assemblies, wanted.Assembly])
            where type.IsAssignableTo(wanted) && !type.IsAbstract && !type.IsByRefLike
                && (!Fields.IsOfDotNet(type) || PlainTypes.IsScalar(type))
            let message = typeof(DerivedEventCall<,>).MakeGenericType(wanted, type)
            // A subscriber may have handled the class itself in an earlier build, and such a message has the same JSON.
            where StoredName.LocalOf(StoredName.Of(message).Full) == StoredName.LocalOf(full)
                || full == $"{nameof(IActorSubscriber<>.OnEventAsync)}<{StoredName.Of(type).Full}>"
            select (handler.Method, Message: message)).ToArray();
        var exact = Array.FindAll(candidates, one => StoredName.Of(one.Message).Full == full);
        return (exact.Length > 0 ? exact : candidates) is [var only]
            ? HandlerFinder.Create(actor, only.Method, only.Message, StoredName.Of(only.Message).Local)
            : null;
    }
}
