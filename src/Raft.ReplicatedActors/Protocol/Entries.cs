using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>Reads what clients and leaders send to a group of actors, and what it answers.</summary>
internal static class Entries
{
    /// <summary>Returns a command; null if the bytes are none.</summary>
    public static ActorCommand? ParseCommand(ReadOnlyMemory<byte> bytes) => Parse(ActorCommand.Parser, bytes);

    /// <summary>Returns a query; null if the bytes are none.</summary>
    public static ActorQuery? ParseQuery(ReadOnlyMemory<byte> bytes) => Parse(ActorQuery.Parser, bytes);

    /// <summary>Returns what moves with slots; null if the bytes are none.</summary>
    public static HandoffData? ParseHandoff(ReadOnlyMemory<byte> bytes) => Parse(HandoffData.Parser, bytes);

    /// <summary>Returns an effect; null if the bytes are none.</summary>
    public static ActorEffect? ParseEffect(ReadOnlyMemory<byte> bytes) => Parse(ActorEffect.Parser, bytes);

    /// <summary>Returns what came beside a command; null if nothing did.</summary>
    public static CommandMetadata? ParseMetadata(ReadOnlyMemory<byte> bytes) =>
        bytes.IsEmpty ? null : Parse(CommandMetadata.Parser, bytes);

    /// <summary>Sends a query to a group, and reads the answer.</summary>
    public static async Task<T> AskAsync<T>(
        this IRaftClient group, ActorQuery query, MessageParser<T> parser, ReadConsistency consistency, CancellationToken stop)
        where T : IMessage<T> =>
        parser.ParseFrom((await group.QueryAsync(query.ToByteArray(), consistency, stop).ConfigureAwait(false)).Answer.Span);

    /// <summary>Joins the parts of something that was too large for one entry.</summary>
    public static ReadOnlyMemory<byte> Join(IReadOnlyList<ByteString> parts)
    {
        var whole = new ArrayBufferWriter<byte>(Math.Max(1, parts.Sum(part => part.Length)));
        foreach (var part in parts) whole.Write(part.Span);
        return whole.WrittenMemory;
    }

    private static T? Parse<T>(MessageParser<T> parser, ReadOnlyMemory<byte> bytes)
        where T : class, IMessage<T>
    {
        try
        {
            return parser.ParseFrom(bytes.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
