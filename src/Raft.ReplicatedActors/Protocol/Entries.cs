using System.Buffers;
using System.Security.Cryptography;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>Reads what clients and leaders send to a group of actors, and what it answers.</summary>
internal static class Entries
{
    /// <summary>Returns a command; null if the bytes are none.</summary>
    public static ActorCommand? ParseCommand(ReadOnlyMemory<byte> bytes) => ActorCommand.Parser.ParseOrNull(bytes.Span);

    /// <summary>Returns a query; null if the bytes are none.</summary>
    public static ActorQuery? ParseQuery(ReadOnlyMemory<byte> bytes) =>
        Written.TryGet<ActorQuery>(bytes, out var query) ? query : ActorQuery.Parser.ParseOrNull(bytes.Span);

    /// <summary>Returns what moves with slots; null if the bytes are none.</summary>
    public static HandoffData? ParseHandoff(ReadOnlyMemory<byte> bytes) => HandoffData.Parser.ParseOrNull(bytes.Span);

    /// <summary>Returns an effect; null if the bytes are none.</summary>
    public static ActorEffect? ParseEffect(ReadOnlyMemory<byte> bytes) => ActorEffect.Parser.ParseOrNull(bytes.Span);

    /// <summary>Returns what came beside a command; null if nothing did.</summary>
    public static CommandMetadata? ParseMetadata(ReadOnlyMemory<byte> bytes) =>
        bytes.IsEmpty ? null : CommandMetadata.Parser.ParseOrNull(bytes.Span);

    /// <summary>Sends a query to a group, and reads the answer.</summary>
    public static async Task<T> AskAsync<T>(
        this IRaftClient group, ActorQuery query, MessageParser<T> parser, ReadConsistency consistency, CancellationToken stop)
        where T : IMessage<T> =>
        parser.ParseFrom((await group.QueryAsync(query.ToByteArray(), consistency, stop).ConfigureAwait(false)).Answer.Span);

    /// <summary>Whether a change deletes its actor, or gives it another state or shape.</summary>
    public static bool ReplacesState(this ActorChange change) =>
        change.HasShape || change.StateCase is not (ActorChange.StateOneofCase.None or ActorChange.StateOneofCase.IsSame);

    /// <inheritdoc cref="TransferPart.Id"/>
    public static ByteString TransferIdOf(ReadOnlySpan<byte> bytes) => ByteString.CopyFrom(SHA256.HashData(bytes));

    /// <summary>Joins the parts of something that was too large for one entry.</summary>
    public static ReadOnlyMemory<byte> Join(IReadOnlyList<ByteString> parts)
    {
        var whole = new ArrayBufferWriter<byte>(Math.Max(1, parts.Sum(part => part.Length)));
        foreach (var part in parts) whole.Write(part.Span);
        return whole.WrittenMemory;
    }
}
