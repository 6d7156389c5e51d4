using System.Collections.Concurrent;
using Raft.Actors.StateMachines;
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

    public abstract ReadOnlyMemory<byte> Write(IRaftCodec codec, object value);

    private static IEnumerable<Type> BasesOf(Type? type) => type is null ? [] : BasesOf(type.BaseType).Prepend(type);

    private sealed class Typed<TEvent> : EventWrapper
    {
        public override Type Message => typeof(IActorSubscriberProxy<TEvent>.OnEventAsyncCall);

        public override bool HasNoNamesake => StoredName.Of(typeof(TEvent)) is var own
            && ProgramTypes.Named(own.Short, typeof(TEvent).Assembly)
                .All(other => other == typeof(TEvent) || StoredName.Of(other).Local != own.Local);

        public override ReadOnlyMemory<byte> Write(IRaftCodec codec, object value) =>
            codec.Write(new IActorSubscriberProxy<TEvent>.OnEventAsyncCall((TEvent)value));
    }
}
