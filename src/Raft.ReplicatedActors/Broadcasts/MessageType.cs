using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>Writes and reads the messages of the broadcasts of one type. Thread-safe.</summary>
internal abstract class MessageType
{
    private static readonly ConditionalWeakTable<IRaftCodec, ConcurrentDictionary<Type, MessageType>> Known = [];

    public static MessageType Of(IRaftCodec codec, Type type) => Known.GetOrCreateValue(codec).GetOrAdd(
        type,
        static (one, own) => (MessageType)Activator.CreateInstance(typeof(MessageType<>).MakeGenericType(one), own)!,
        StateCodec.Of(codec));

    /// <summary>Runs the program's codec, which may throw anything.</summary>
    /// <exception cref="ActorDefinitionException">The message is too large, or would not be read as it was written.</exception>
    public abstract BroadcastMessage Write(string key, object message);
}

/// <inheritdoc/>
/// <param name="codec">The program's codec.</param>
internal sealed class MessageType<T>(StateCodec codec) : MessageType
{
    private ShapeCheck Shape => field ??= new ShapeCheck(codec, typeof(T));

    private static string Name => StoredName.Of(typeof(T)).Local;

    public override BroadcastMessage Write(string key, object message)
    {
        var actual = message.GetType();
        if (actual != typeof(T) && !codec.KeepsClass(typeof(T), actual)) throw WouldCut(actual);
        var payload = codec.Write((T)message);
        if (payload.Length > BroadcastLimits.MaxMessageBytes)
            throw new ActorDefinitionException(
                $"A message of a broadcast may have {BroadcastLimits.MaxMessageBytes >> 10} KiB, and this {Name} has "
                + $"{payload.Length} bytes. Send a key instead, and let the watchers ask for the rest.");

        // Only JSON says beforehand what it keeps.
        if (actual != typeof(T) && codec.GraphOf(typeof(T)) is null && Read(payload)?.GetType() != actual) throw WouldCut(actual);
        return new BroadcastMessage { Key = key, Payload = UnsafeByteOperations.UnsafeWrap(payload), Shape = Shape.Text };
    }

    /// <summary>Reads a message. All watchers of a process get the same object if nothing can change it.</summary>
    /// <param name="arrival">The message.</param>
    /// <param name="client">For the references to actors in it.</param>
    /// <exception cref="ActorDefinitionException">This build would misread it.</exception>
    public T Read(Arrival arrival, IActorClient client)
    {
        if (arrival.Shared is T shared) return shared;
        var outer = ReferenceConverter.Exchange(client);
        try
        {
            if (arrival.CheckedBy == this) return Read(arrival.Message.Payload.Memory);
            lock (arrival.Message) return arrival.Shared is T meanwhile ? meanwhile : ReadFirst(arrival);
        }
        catch (FormatException e)
        {
            throw Misread(e.Message.TrimEnd('.'));
        }
        finally
        {
            ReferenceConverter.Exchange(outer);
        }
    }

    private T ReadFirst(Arrival arrival)
    {
        var payload = arrival.Message.Payload.Memory;
        if (Shape.FindMisreading(payload, arrival.Message.Shape) is { } why) throw Misread(why);
        var value = Read(payload) ?? throw Misread("it would be null");
        if (codec.IsImmutable(typeof(T), value)) arrival.Shared = value;
        else arrival.CheckedBy = this;
        return value;
    }

    private T Read(ReadOnlyMemory<byte> payload) => codec.Read<T>(new ReadOnlySequence<byte>(payload));

    private static ActorDefinitionException Misread(string why) => new(
        $"This build would misread a broadcast's {Name}: {why}. Update this program, or use a new type for the new form.");

    private static ActorDefinitionException WouldCut(Type actual) => new(
        $"A broadcast of {Name} can't keep the class {StoredName.Of(actual).Local}: name it with a discriminator in a "
        + $"[JsonDerivedType] on {Name}, or give it a broadcast of its own type.");
}
