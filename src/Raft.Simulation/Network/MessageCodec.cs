using System.IO.Hashing;
using System.Runtime.InteropServices;
using Akka.Serialization;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Network;

/// <summary>
/// Encodes and decodes messages with the serializers that Akka.Remote uses. A message that equals the last one of its type, such
/// as a leader's heartbeats to its followers, has the same bytes: it is encoded and decoded once.
/// </summary>
/// <param name="serialization">The serializers.</param>
internal sealed class MessageCodec(Serialization serialization)
{
    private readonly Dictionary<Type, EncodedMessage> _last = [];

    public EncodedMessage Encode(object message)
    {
        ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_last, message.GetType(), out _);
        if (last is not null && last.Message.Equals(message)) return last;
        var serializer = last?.Serializer ?? (SerializerWithStringManifest)serialization.FindSerializerFor(message);
        return last = new EncodedMessage(message, serializer, last?.Manifest ?? serializer.Manifest(message));
    }
}

/// <summary>A message on the wire.</summary>
/// <param name="message">The message as it was sent.</param>
/// <param name="serializer">The serializer that encodes it.</param>
/// <param name="manifest">Its type on the wire.</param>
internal sealed class EncodedMessage(object message, SerializerWithStringManifest serializer, string manifest)
{
    private object? _decoded;

    public object Message { get; } = message;

    public SerializerWithStringManifest Serializer { get; } = serializer;

    public string Manifest { get; } = manifest;

    public byte[] Bytes { get; } = serializer.ToBinary(message);

    /// <summary>The hash of the bytes; 0 until the first use.</summary>
    public long Hash => field == 0 ? field = (long)XxHash3.HashToUInt64(Bytes) : field;

    /// <summary>Receivers share a decoded message, but no entries: checks tell the entries of two logs apart.</summary>
    public object Decode() => Message is AppendEntries { Entries.Count: > 0 } or RpcBatch
        ? Serializer.FromBinary(Bytes, Manifest)
        : _decoded ??= Serializer.FromBinary(Bytes, Manifest);
}
