using System.Buffers;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Access;

/// <summary>
/// The tokens of the HTTP API, and its audit trail (docs/design/security.md). The limits are constants, because all nodes
/// must have the same state.
/// </summary>
internal sealed class AccessState
{
    public const int MaxTokens = 1000;

    /// <summary>The number of records that are kept of each kind: nobody else must push out what administrators did.</summary>
    public const int MaxRecords = 10_000;

    /// <summary>So many records fit into an answer.</summary>
    public const int MaxPage = 200;

    /// <summary>The limit of earlier releases, which holds until the store has a version that they lack.</summary>
    private const int MaxFormerTokenBytes = 128;

    private const int MaxTokenBytes = 440;
    private const int MaxRecordBytes = 1024;

    private readonly SortedDictionary<string, Token> _tokens = new(StringComparer.Ordinal);
    private readonly Queue<AuditRecord> _writes = new();
    private readonly Queue<AuditRecord> _others = new();

    public int TokenCount => _tokens.Count;

    public TokenList Tokens => new() { Tokens = { _tokens.Values } };

    /// <summary>Returns the command in these bytes; null if they are none.</summary>
    public static AccessCommand? Parse(ReadOnlyMemory<byte> bytes) =>
        AccessCommand.Parser.ParseOrNull(bytes.Span) is { OperationCase: not 0 } command ? command : null;

    public WriteOutcome Apply(AccessCommand command, long index, bool isUpgraded) =>
        command.CreateToken is { } token ? Create(token, isUpgraded)
        : command.Audit is { } record ? Record(record, index)
        : Revoke(command.RevokeToken);

    /// <returns>Null if the bytes are no query of this state.</returns>
    public byte[]? Query(ReadOnlyMemory<byte> bytes) =>
        AccessQuery.Parser.ParseOrNull(bytes.Span) is not { QueryCase: not 0 } query ? null
        : query.Audit is { } range ? Read(range).ToByteArray()
        : Tokens.ToByteArray();

    /// <param name="token">The token.</param>
    /// <param name="isUpgraded">Whether no member can be of an earlier release.</param>
    public WriteOutcome Create(Token token, bool isUpgraded = true) =>
        _tokens.Count >= MaxTokens || token.Name.Length == 0
        || token.CalculateSize() > (isUpgraded ? MaxTokenBytes : MaxFormerTokenBytes) ? WriteOutcome.Invalid
        : _tokens.TryAdd(token.Name, token) ? WriteOutcome.Done
        : WriteOutcome.ConditionFailed;

    public WriteOutcome Revoke(string name) => _tokens.Remove(name) ? WriteOutcome.Done : WriteOutcome.NotFound;

    public WriteOutcome Record(AuditRecord record, long index)
    {
        record.Index = index;
        if (record.CalculateSize() > MaxRecordBytes) return WriteOutcome.Invalid;
        var records = record.IsWrite ? _writes : _others;
        if (records.Count == MaxRecords) records.Dequeue();
        records.Enqueue(record);
        return WriteOutcome.Done;
    }

    public AuditPage Read(AuditRange range) =>
        new() { Records = { AuditRecords.Select([.. _others, .. _writes], range).Take(Math.Clamp(range.Limit, 1, MaxPage)) } };

    /// <summary>Captures this state, to be written before the keys. Tokens and records never change.</summary>
    public IStateCapture CaptureBefore(IStateCapture keys, bool isOfService) => new Capture(
        new Queue<AccessItem>(_tokens.Values.Select(token => new AccessItem { Token = token, IsOfService = isOfService })
            .Concat(_others.Concat(_writes).Select(record => new AccessItem { Audit = record, IsOfService = isOfService }))),
        keys);

    /// <summary>Reads the items before the keys; the bytes after them remain.</summary>
    public void Restore(ref ReadOnlySequence<byte> snapshot, bool isOfService)
    {
        var rest = snapshot;
        while (!StoreSnapshot.BeginsWithMark(rest) && SnapshotRecords.TryRead(AccessItem.Parser, ref rest, out var item)
            && item is { Token: not null } or { Audit: not null })
        {
            snapshot = rest;
            if (isOfService && !item.IsOfService) continue;
            if (item.Token is { } token) Create(token);
            if (item.Audit is { } record) Record(record, record.Index);
        }
    }

    private sealed class Capture(Queue<AccessItem> items, IStateCapture keys) : IStateCapture
    {
        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
        {
            if (items.Count == 0) return keys.WriteNext(snapshot, bytes);
            for (; bytes > 0 && items.TryDequeue(out var item); bytes -= item.CalculateSize())
                SnapshotRecords.Write(snapshot, item);
            return true;
        }

        public void Dispose() => keys.Dispose();
    }
}
