using System.Buffers;
using System.Collections.Concurrent;
using System.Reflection;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>A class of events or effects: its names in the log, and how to write and read it. Thread-safe.</summary>
/// <param name="type">The class.</param>
internal abstract class EventType(Type type)
{
    /// <summary>A namesake beyond these makes a reader that lacks the stored type doubt, where it would have skipped.</summary>
    private const int MaxNamesakes = 16;

    private static readonly ConcurrentDictionary<Type, EventType> Known = new();

    private readonly ConcurrentDictionary<Assembly, QualifiedType> _qualified = new();

    public StoredName StoredName { get; } = StoredName.Of(type);

    private StoredName[] Bases { get; } =
    [
        .. BasesOf(type).Concat(type.GetInterfaces()).Where(one => one.Assembly != typeof(object).Assembly).Select(StoredName.Of),
    ];

    public static EventType Of(Type type) =>
        Known.GetOrAdd(type, unknown => (EventType)Activator.CreateInstance(typeof(Typed<>).MakeGenericType(unknown))!);

    /// <summary>Returns what tells the class from others of its name; null if its short name says all. Never change it.</summary>
    /// <param name="actor">The class of the actor that publishes or emits it.</param>
    public QualifiedType? QualifiedFor(Type actor) =>
        _qualified.GetOrAdd(actor.Assembly, static (assembly, self) => self.Qualify(assembly), this) is var qualified
        && (qualified.Name != StoredName.Short || qualified.Bases.Count > 0)
            ? qualified
            : null;

    public abstract PublishedEvent Write(IRaftCodec codec, object value, Type actor);

    /// <exception cref="FormatException">The bytes are not such an event.</exception>
    public abstract object Read(IRaftCodec codec, PublishedEvent published);

    /// <summary>Reads bytes and writes them again. This runs the program's code, which may throw anything.</summary>
    public abstract ReadOnlyMemory<byte> Rewrite(IRaftCodec codec, ReadOnlyMemory<byte> payload);

    private static IEnumerable<Type> BasesOf(Type type) => type.BaseType is { } parent ? [parent, .. BasesOf(parent)] : [];

    private QualifiedType Qualify(Assembly actor) => new()
    {
        Name = StoredName.Full,
        Bases = { Bases.Select(name => name.Full).Order(StringComparer.Ordinal) },
        Namesakes =
        {
            ProgramTypes.Named(StoredName.Short, actor, type.Assembly)
                .Where(other => !other.IsAbstract)
                .Select(StoredName.Of)
                .Where(other => other.Local == StoredName.Local && other.Full != StoredName.Full)
                .Select(other => other.Full)
                .Distinct()
                .Order(StringComparer.Ordinal)
                .Take(MaxNamesakes),
        },
    };

    private sealed class Typed<T> : EventType
    {
        private readonly string _bases;

        public Typed()
            : base(typeof(T)) => _bases = string.Concat(Bases.Select(name => $"{name.Short}\n").Order(StringComparer.Ordinal));

        public override PublishedEvent Write(IRaftCodec codec, object value, Type actor) => new()
        {
            Type = StoredName.Short,
            Bases = _bases,
            Qualified = QualifiedFor(actor),
            Payload = UnsafeByteOperations.UnsafeWrap(codec.Write((T)value)),
        };

        public override object Read(IRaftCodec codec, PublishedEvent published) =>
            codec.Read<T>(new ReadOnlySequence<byte>(published.Payload.Memory))!;

        public override ReadOnlyMemory<byte> Rewrite(IRaftCodec codec, ReadOnlyMemory<byte> payload) =>
            codec.Write(codec.Read<T>(new ReadOnlySequence<byte>(payload)));
    }
}
