using System.Globalization;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>Describes commands of the <see cref="KeyValueStore"/> for people who read a log.</summary>
internal static class KeyValueDescription
{
    /// <summary>Describes a command; never throws.</summary>
    /// <param name="command">The command's bytes, as in a log entry.</param>
    /// <returns>For example <c>put colour (3 bytes) if revision 12</c>, <c>delete colour</c>, or <c>not a key-value command (7
    /// bytes)</c>. The key is included unchanged, with any control characters.</returns>
    public static string Of(ReadOnlyMemory<byte> command)
    {
        var parsed = Parse(command);
        return parsed?.OperationCase switch
        {
            Command.OperationOneofCase.Put => Of(parsed.Put),
            Command.OperationOneofCase.Delete => Of(parsed.Delete),
            Command.OperationOneofCase.Txn => Of(parsed.Txn),
            Command.OperationOneofCase.GrantLease =>
                string.Create(CultureInfo.InvariantCulture, $"grant a lease of {parsed.GrantLease / 1000.0} s"),
            Command.OperationOneofCase.RenewLease => $"renew lease {parsed.RenewLease}",
            Command.OperationOneofCase.RevokeLease => $"revoke lease {parsed.RevokeLease}",
            Command.OperationOneofCase.Checkpoint => Of(parsed.Checkpoint),
            Command.OperationOneofCase.Lock => $"lock {parsed.Lock.Name} with lease {parsed.Lock.Lease}",
            Command.OperationOneofCase.Proclaim => $"proclaim in {parsed.Proclaim.Name} with lease {parsed.Proclaim.Lease}",
            _ => $"not a key-value command ({Bytes(command.Length)})",
        };
    }

    /// <summary>Returns whether a command puts or deletes a key.</summary>
    public static bool IsWrite(ReadOnlyMemory<byte> command) => Parse(command) is { Put: not null } or { Delete: not null };

    /// <summary>Returns the key that a command puts or deletes; null if it is another command.</summary>
    public static string? KeyOf(ReadOnlyMemory<byte> command) =>
        Parse(command) is { } parsed ? parsed.Put?.Key ?? parsed.Delete?.Key : null;

    /// <summary>Returns the value that a command puts; null if it is another command.</summary>
    public static ReadOnlyMemory<byte>? ValueOf(ReadOnlyMemory<byte> command) => Parse(command)?.Put?.Value.Memory;

    private static string Of(Put put) =>
        $"put {put.Key} ({Bytes(put.Value.Length)})" + Condition(put.HasExpectedRevision, put.ExpectedRevision);

    private static string Of(Delete delete) =>
        $"delete {delete.Key}" + Condition(delete.HasExpectedRevision, delete.ExpectedRevision);

    private static string Of(Txn txn) =>
        txn.Compares.Count == 0 ? Some(txn.Then, Of)
        : $"if {Some(txn.Compares, compare => compare.Key)} match: {Some(txn.Then, Of)}; else {Some(txn.Else, Of)}";

    private static string Of(TxnOperation operation) => (KeyOperationKind)operation.Kind switch
    {
        KeyOperationKind.Put =>
            $"put {operation.Key} ({Bytes(operation.Value.Length)})"
            + (operation.Lease == 0 ? "" : $" with lease {operation.Lease}"),
        KeyOperationKind.Delete => $"delete {operation.Key}",
        KeyOperationKind.DeletePrefix => $"delete prefix {operation.Key}",
        KeyOperationKind.GetPrefix => $"get prefix {operation.Key}",
        _ => $"get {operation.Key}",
    };

    private static string Of(LeaseCheckpoint checkpoint) =>
        checkpoint.Expired.Count > 0 ? $"expire lease {Some(checkpoint.Expired, mark => $"{mark.Id}")}"
        : checkpoint.TakesOver ? "take over the leases"
        : "checkpoint of the leases";

    private static string Some<T>(IReadOnlyList<T> items, Func<T, string> describe)
    {
        const int Shown = 3;
        return items.Count == 0 ? "nothing"
            : string.Join(", ", items.Take(Shown).Select(describe))
                + (items.Count > Shown ? $" and {items.Count - Shown} more" : "");
    }

    private static string Condition(bool isSet, long revision) =>
        !isSet ? ""
        : revision == 0 ? " if absent"
        : $" if revision {revision}";

    private static string Bytes(int count) => count == 1 ? "1 byte" : $"{count} bytes";

    private static Command? Parse(ReadOnlyMemory<byte> command)
    {
        try
        {
            return Command.Parser.ParseFrom(command.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
