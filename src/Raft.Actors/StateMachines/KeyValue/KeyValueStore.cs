using System.Text;
using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue;

/// <summary>
/// The replicated key-value store: values are bytes, and keys are ordered by their UTF-16 code units. A key's revision is the log
/// index of the write that set its value. Revisions are never reused, so compare-and-set is safe against a key that was deleted
/// and created again. It publishes each change with the key as the topic, and the new value, or null for a deletion.
/// </summary>
public sealed partial class KeyValueStore : ICapturingStateMachine, ISizedStateMachine, ICanonicalStateMachine
{
    /// <summary>Maximum length of a key in bytes of UTF-8.</summary>
    public const int MaxKeyBytes = 1024;

    /// <summary>Maximum number of keys in one page of a range.</summary>
    public const int MaxRangeKeys = 1000;

    private const int MaxRangeBytes = 256 * 1024;
    private const int RangeKeyOverhead = 32;

    /// <summary>About the memory of a key besides its characters and its value, so that empty values count, too.</summary>
    private const int KeyOverhead = 128;

    private readonly CapturableMap<Value> _values = new();

    /// <summary>The characters of all keys, the bytes of all values, and 128 bytes for each key.</summary>
    public long StateBytes { get; private set; }

    /// <summary>Whether <paramref name="key"/> may be used: 1 to <see cref="MaxKeyBytes"/> bytes of valid UTF-8.</summary>
    /// <param name="key">The key.</param>
    /// <param name="problem">The problem as a sentence; null if there is none.</param>
    public static bool IsValidKey(string key, out string? problem)
    {
        problem = key.Length == 0 ? "The key is empty; name one."
            : !IsValidText(key) ? "The key is not valid Unicode."
            : Encoding.UTF8.GetByteCount(key) is var bytes && bytes > MaxKeyBytes
                ? $"The key has {bytes} bytes; at most {MaxKeyBytes} are allowed."
            : null;
        return problem is null;
    }

    /// <inheritdoc/>
    public bool NeedsSpace(ReadOnlyMemory<byte> command) =>
        !TryParse(Command.Parser, command, out var parsed)
        || parsed.OperationCase is Command.OperationOneofCase.Put or Command.OperationOneofCase.None;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (!TryParse(Command.Parser, command, out var parsed)) return Result(WriteOutcome.Invalid, 0);
        return parsed.OperationCase switch
        {
            Command.OperationOneofCase.Put => Put(context, parsed.Put),
            Command.OperationOneofCase.Delete => Delete(context, parsed.Delete),
            _ => Result(WriteOutcome.Invalid, 0),
        };
    }

    /// <inheritdoc/>
    /// <exception cref="FormatException">The bytes are not a query of the key-value store.</exception>
    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (!TryParse(Proto.KeyQuery.Parser, query, out var parsed))
            throw new FormatException("The bytes are not a query of the key-value store.");
        return parsed.QueryCase switch
        {
            Proto.KeyQuery.QueryOneofCase.Get => Get(parsed.Get),
            Proto.KeyQuery.QueryOneofCase.Range => Range(parsed.Range),
            _ => throw new FormatException("The query is empty."),
        };
    }

    internal byte[] Put(CommandContext context, Put put)
    {
        if (!IsValidKey(put.Key, out _)) return Result(WriteOutcome.Invalid, 0);
        var (current, bytes) = Find(put.Key);
        if (put.HasExpectedRevision && put.ExpectedRevision != current)
            return Result(WriteOutcome.ConditionFailed, current);

        var revision = context.Index.Value;
        _values.Set(put.Key, new Value(put.Value.Memory, revision));
        StateBytes += BytesOf(put.Key, put.Value.Length) - bytes;
        context.Publish(put.Key, put.Value.Memory);
        return Result(WriteOutcome.Done, revision);
    }

    internal byte[] Delete(CommandContext context, Delete delete)
    {
        var (current, bytes) = Find(delete.Key);
        if (delete.HasExpectedRevision && delete.ExpectedRevision != current)
            return Result(WriteOutcome.ConditionFailed, current);
        if (current == 0) return Result(WriteOutcome.NotFound, 0);

        _values.Remove(delete.Key);
        StateBytes -= bytes;
        context.Publish(delete.Key, value: null);
        return Result(WriteOutcome.Done, current);
    }

    private byte[] Get(string key)
    {
        var result = new GetResult();
        if (_values.TryGetValue(key, out var value))
        {
            result.Value = UnsafeByteOperations.UnsafeWrap(value.Bytes);
            result.Revision = value.Revision;
        }

        return result.ToByteArray();
    }

    private byte[] Range(Proto.Range range)
    {
        var limit = Math.Clamp(range.Limit, 1, MaxRangeKeys);
        var result = new RangeResult();
        var bytes = 0;
        var first = string.CompareOrdinal(range.Prefix, range.After) >= 0 ? range.Prefix : range.After;
        foreach (var key in _values.KeysFrom(first))
        {
            if (!key.StartsWith(range.Prefix, StringComparison.Ordinal)) break;
            if (string.CompareOrdinal(key, range.After) <= 0) continue;
            bytes += Encoding.UTF8.GetByteCount(key) + RangeKeyOverhead;
            if (result.Keys.Count == limit || bytes > MaxRangeBytes)
            {
                result.More = true;
                break;
            }

            var value = _values[key];
            result.Keys.Add(new KeyRevision { Key = key, Revision = value.Revision, Bytes = value.Bytes.Length });
        }

        return result.ToByteArray();
    }

    private (long Revision, int Bytes) Find(string key) =>
        _values.TryGetValue(key, out var value) ? (value.Revision, BytesOf(key, value.Bytes.Length)) : default;

    private static int BytesOf(string key, int valueBytes) => key.Length + valueBytes + KeyOverhead;

    internal static byte[] Result(WriteOutcome outcome, long revision) =>
        new WriteResult { Outcome = (int)outcome, Revision = revision }.ToByteArray();

    internal static bool TryParse<T>(MessageParser<T> parser, ReadOnlyMemory<byte> bytes, out T message)
        where T : IMessage<T>
    {
        try
        {
            message = parser.ParseFrom(bytes.Span);
            return true;
        }
        catch (InvalidProtocolBufferException)
        {
            message = default!;
            return false;
        }
    }

    private static bool IsValidText(string text)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i])) continue;
            if (!char.IsHighSurrogate(text[i]) || i + 1 == text.Length || !char.IsLowSurrogate(text[i + 1])) return false;
            i++;
        }

        return true;
    }

    private readonly record struct Value(ReadOnlyMemory<byte> Bytes, long Revision);
}
