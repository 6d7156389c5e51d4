using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>The versions of the store. At version 0, its results and snapshots are those of earlier releases.</summary>
internal static class StoreVersions
{
    /// <summary>The store counts each key's puts, and remembers when it was created.</summary>
    public const int Counts = 1;

    /// <summary>The store has leases, transactions and locks.</summary>
    public const int Coordinates = 2;

    /// <summary>A command that hides its operation behind another field is not marked, and so is invalid on all nodes.</summary>
    public static VersionWish WishOf(ReadOnlySpan<byte> command) => FirstField(command) switch
    {
        Command.PutFieldNumber => new VersionWish(Counts, Feature: null),
        >= Command.TxnFieldNumber and <= Command.ProclaimFieldNumber =>
            new VersionWish(Coordinates, "Leases, transactions and locks"),
        _ => default,
    };

    /// <summary>Two consecutive messages are read as one that has the fields of both.</summary>
    public static byte[] Mark(ReadOnlyMemory<byte> command, int version) =>
        [.. command.Span, .. new Command { Version = version }.ToByteArray()];

    /// <summary>Returns the number of a message's first field, if that is below 16.</summary>
    public static int FirstField(ReadOnlySpan<byte> message) => message.IsEmpty ? 0 : WireFormat.GetTagFieldNumber(message[0]);
}
