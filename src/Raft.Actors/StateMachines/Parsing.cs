using Google.Protobuf;

namespace Raft.Actors.StateMachines;

/// <summary>Reads commands and queries, which any client may send, so that bad bytes can't stop a state machine.</summary>
internal static class Parsing
{
    /// <summary>Returns null for bytes that are not such a message.</summary>
    public static T? ParseOrNull<T>(this MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : class, IMessage<T>
    {
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
