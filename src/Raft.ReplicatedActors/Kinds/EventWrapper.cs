using System.Collections.Concurrent;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Makes a message for the subscribers of one type of events. Thread-safe.</summary>
internal abstract class EventWrapper
{
    private static readonly ConcurrentDictionary<Type, EventWrapper[]> Known = new();

    /// <summary>The type of the message.</summary>
    public abstract Type Message { get; }

    /// <summary>Whether no other type in the assembly of the events has their local name.</summary>
    public abstract bool HasNoNamesake { get; }

    /// <summary>
    /// Returns one for each type that a subscriber may have named: the event's class, its bases and interfaces.
    /// </summary>
    public static EventWrapper[] AllOf(Type value) => Known.GetOrAdd(value, static type =>
    [
        .. BasesOf(type).Concat(type.GetInterfaces())
            .Select(one => (EventWrapper)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(one))!),
    ]);

    /// <summary>Returns the type of the events that a message brings; null for any other message.</summary>
    public static Type? EventOf(Type message) =>
        message.IsGenericType && message.GetGenericTypeDefinition() == typeof(IActorSubscriberProxy<>.OnEventAsyncCall)
            ? message.GenericTypeArguments[0]
            : null;

    /// <summary>Returns the full name of the event in that of a message; null for any other message.</summary>
    public static string? EventIn(string full, string method = nameof(IActorSubscriber<>.OnEventAsync))
    {
        if (!full.StartsWith($"{method}<", StringComparison.Ordinal) || !full.EndsWith('>')) return null;
        var (start, depth) = (method.Length + 1, 0);
        for (var at = start; at < full.Length; at++)
        {
            depth += full[at] is '<' or '[' ? 1 : full[at] is '>' or ']' ? -1 : 0;
            if (full[at] == ',' && depth == 0) start = at + 1;
        }

        return full[start..^1];
    }

    /// <summary>Returns the wrapper that keeps the class of an event: this one, if the codec knows that class here.</summary>
    public abstract EventWrapper For(IRaftCodec codec, Type value);

    public abstract ReadOnlyMemory<byte> Write(IRaftCodec codec, object value);

    private static IEnumerable<Type> BasesOf(Type? type) => type is null ? [] : BasesOf(type.BaseType).Prepend(type);

    private sealed class Derived<TEvent, TClass> : Typed<TEvent>
    {
        public override Type Message => typeof(DerivedEventCall<TEvent, TClass>);

        public override ReadOnlyMemory<byte> Write(IRaftCodec codec, object value) =>
            codec.Write(new DerivedEventCall<TEvent, TClass>((TClass)value));
    }

    private class Typed<TEvent> : EventWrapper
    {
        private readonly ConcurrentDictionary<Type, EventWrapper> _derived = new();

        public override EventWrapper For(IRaftCodec codec, Type value) => StateCodec.Of(codec).KeepsClass(typeof(TEvent), value)
            ? this
            : _derived.GetOrAdd(value, static type =>
                (EventWrapper)Activator.CreateInstance(typeof(Derived<,>).MakeGenericType(typeof(TEvent), type))!);

        public override Type Message => typeof(IActorSubscriberProxy<TEvent>.OnEventAsyncCall);

        public override bool HasNoNamesake => StoredName.Of(typeof(TEvent)) is var own
            && ProgramTypes.Named(own.Short, typeof(TEvent).Assembly)
                .All(other => other == typeof(TEvent) || StoredName.Of(other).Local != own.Local);

        public override ReadOnlyMemory<byte> Write(IRaftCodec codec, object value) =>
            codec.Write(new IActorSubscriberProxy<TEvent>.OnEventAsyncCall((TEvent)value));
    }
}
