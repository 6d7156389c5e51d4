using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Raft.Coordination;

namespace Raft.Client;

/// <summary>Writes a transaction as the body of its request.</summary>
internal static class TransactionJson
{
    private static readonly JsonWriterOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <exception cref="ArgumentException">A key is not valid Unicode, or a comparison is of an unknown kind.</exception>
    public static ReadOnlyMemory<byte> Of(Transaction transaction)
    {
        var body = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(body, Compact))
        {
            json.WriteStartObject();
            WriteList(json, "if", transaction.If, Write);
            WriteList(json, "then", transaction.Then, Write);
            WriteList(json, "else", transaction.Else, Write);
            json.WriteEndObject();
        }

        return body.WrittenMemory;
    }

    private static void WriteList<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<Utf8JsonWriter, T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            write(json, item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, Compare compare)
    {
        WriteKey(json, "key", compare.Key);
        json.WriteString("operator", compare.Operator switch
        {
            CompareOperator.Equal => "=",
            CompareOperator.NotEqual => "!=",
            CompareOperator.Less => "<",
            CompareOperator.Greater => ">",
            _ => throw new ArgumentException("A comparison has an unknown operator.", nameof(compare)),
        });
        if (compare.Target == CompareTarget.Value) json.WriteBase64String("value", compare.Bytes.Span);
        else json.WriteNumber(NameOf(compare.Target), compare.Number);
    }

    private static void Write(Utf8JsonWriter json, KeyOperation operation)
    {
        WriteKey(json, NameOf(operation.Kind), operation.Key);
        if (operation.Kind == KeyOperationKind.Put) json.WriteBase64String("value", operation.Value.Span);
        if (operation.Lease != 0) json.WriteNumber("lease", operation.Lease);
        if (operation.TimeToLive is { } time) json.WriteNumber("ttlMs", (long)time.TotalMilliseconds);
        if (operation.Limit != 0) json.WriteNumber("limit", operation.Limit);
        if (operation.After.Length > 0) WriteKey(json, "after", operation.After);
    }

    /// <summary>The writer would replace half a surrogate pair, and the operation would miss its key.</summary>
    private static void WriteKey(Utf8JsonWriter json, string name, string key) =>
        json.WriteString(name, StoreCalls.Unicode(key, nameof(key)));

    private static string NameOf<T>(T member)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(member.ToString());
}
