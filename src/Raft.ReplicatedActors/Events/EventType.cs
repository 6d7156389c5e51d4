using System.Buffers;
using System.Collections.Concurrent;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>A class of events: its names in the log, and how to write and read it. Thread-safe.</summary>
internal abstract class EventType
{
    private static readonly ConcurrentDictionary<Type, EventType> Known = new();

    public static EventType Of(Type type) =>
        Known.GetOrAdd(type, unknown => (EventType)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(unknown))!);

    /// <summary>Returns whether an event is of a class or an interface, according to the program that published it.</summary>
    public static bool Derives(PublishedEvent published, string name) => published.Bases.Split('\n').Contains(name);

    public abstract PublishedEvent Write(IRaftCodec codec, object value);

    /// <exception cref="FormatException">The bytes are not such an event.</exception>
    public abstract object Read(IRaftCodec codec, PublishedEvent published);

    private static IEnumerable<Type> BasesOf(Type type) => type.BaseType is { } parent ? [parent, .. BasesOf(parent)] : [];

    private sealed class Typed<T> : EventType
    {
        private readonly string _name = StoredNameAttribute.Of(typeof(T));

        private readonly string _bases = string.Concat(BasesOf(typeof(T)).Concat(typeof(T).GetInterfaces())
            .Where(type => type.Assembly != typeof(object).Assembly)
            .Select(type => $"{StoredNameAttribute.Of(type)}\n")
            .Order(StringComparer.Ordinal));

        public override PublishedEvent Write(IRaftCodec codec, object value) =>
            new() { Type = _name, Bases = _bases, Payload = UnsafeByteOperations.UnsafeWrap(codec.Write((T)value)) };

        public override object Read(IRaftCodec codec, PublishedEvent published) =>
            codec.Read<T>(new ReadOnlySequence<byte>(published.Payload.Memory))!;
    }
}
