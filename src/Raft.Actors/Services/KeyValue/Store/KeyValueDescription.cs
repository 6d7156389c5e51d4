using System.Globalization;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;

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
        var parsed = Command.Parser.ParseOrNull(command.Span);
        return parsed?.OperationCase switch
        {
            Command.OperationOneofCase.Put => Of(parsed.Put),
            Command.OperationOneofCase.Delete => Of(parsed.Delete),
            Command.OperationOneofCase.Txn => Of(parsed.Txn),
            Command.OperationOneofCase.ExpiringTxn => Of(parsed.ExpiringTxn),
            Command.OperationOneofCase.GrantLease => $"grant a lease of {Seconds(parsed.GrantLease)}",
            Command.OperationOneofCase.RenewLease => $"renew lease {parsed.RenewLease}",
            Command.OperationOneofCase.RevokeLease => $"revoke lease {parsed.RevokeLease}",
            Command.OperationOneofCase.TimeRecord => Of(parsed.TimeRecord),
            Command.OperationOneofCase.Lock => $"lock {parsed.Lock.Name} with lease {parsed.Lock.Lease}",
            Command.OperationOneofCase.Proclaim => $"proclaim in {parsed.Proclaim.Name} with lease {parsed.Proclaim.Lease}",
            _ => AccessState.Parse(parsed is { HasAccess: true } ? parsed.Access.Memory : command) switch
            {
                { CreateToken: not null } => "create a token",
                { HasRevokeToken: true } => "revoke a token",
                { Audit: not null } => "audit record",
                _ => $"not a key-value command ({Bytes(command.Length)})",
            },
        };
    }

    /// <summary>Returns whether a command names keys to put or delete. The end of a lease names none.</summary>
    public static bool IsWrite(ReadOnlyMemory<byte> command) => WritesOf(command).Length > 0;

    /// <summary>Returns the key of a command that has one put or delete; otherwise null.</summary>
    public static string? KeyOf(ReadOnlyMemory<byte> command) => WritesOf(command) is [var only] ? only.Key : null;

    /// <summary>Returns the value of a command whose only write is a put; otherwise null.</summary>
    public static ReadOnlyMemory<byte>? ValueOf(ReadOnlyMemory<byte> command) =>
        WritesOf(command) is [var only] ? only.Value?.Memory : null;

    private static Write[] WritesOf(ReadOnlyMemory<byte> command) => Command.Parser.ParseOrNull(command.Span) switch
    {
        { Put: { } put } => [new(put.Key, put.Value)],
        { Delete: { } delete } => [new(delete.Key, Value: null)],
        { Txn: { } txn } => WritesOf(txn),
        { ExpiringTxn: { } txn } => WritesOf(txn),
        { Lock: { } contender } => [WriteOf(contender)],
        { Proclaim: { } holder } => [WriteOf(holder)],
        _ => [],
    };

    private static Write[] WritesOf(Txn txn) => [.. txn.Then.Concat(txn.Else).Select(WriteOf).OfType<Write>()];

    private static Write WriteOf(Contender contender) => new(LockQueues.KeyOf(contender.Name, contender.Lease), contender.Value);

    private static Write? WriteOf(TxnOperation operation) => (KeyOperationKind)operation.Kind switch
    {
        KeyOperationKind.Put => new(operation.Key, operation.Value),
        KeyOperationKind.Delete => new(operation.Key, Value: null),
        KeyOperationKind.DeletePrefix => new(Key: null, Value: null),
        _ => null,
    };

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
            + (operation.Lease == 0 ? "" : $" with lease {operation.Lease}")
            + (operation.HasTimeToLive ? $" for {Seconds(operation.TimeToLive)}" : ""),
        KeyOperationKind.Delete => $"delete {operation.Key}",
        KeyOperationKind.DeletePrefix => $"delete prefix {operation.Key}",
        KeyOperationKind.GetPrefix => $"get prefix {operation.Key}",
        _ => $"get {operation.Key}",
    };

    private static string Of(LeaseTimeRecord record) =>
        record.Expired.Count > 0 ? $"expire lease {Some(record.Expired, mark => mark.Id > 0 ? $"{mark.Id}" : "of a key")}"
        : record.TakesOver ? "take over the leases"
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

    private static string Seconds(long milliseconds) => string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000.0} s");

    private static string Bytes(int count) => count == 1 ? "1 byte" : $"{count} bytes";

    /// <param name="Key">Null for all keys with a prefix.</param>
    /// <param name="Value">Null for a deletion.</param>
    private sealed record Write(string? Key, ByteString? Value);
}
