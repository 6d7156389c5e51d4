using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Transactions;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>
/// Reads the JSON of a transaction. A field that would have no effect is rejected: a comparison that is dropped makes a write
/// unconditional.
/// </summary>
internal static class TransactionBody
{
    private const string Example = """{"if":[{"key":"a","version":0}],"then":[{"put":"a","text":"1"}],"else":[{"get":"a"}]}""";

    private const string OfComparison = "needs a key and exactly one of value, text, version, createRevision, revision and lease";

    private const string OfOperation = "must be one of: put with value or text, and optionally lease or ttlMs; get; delete; "
        + "getPrefix, optionally with limit and after; deletePrefix, optionally with limit";

    /// <summary>Returns a transaction that the store accepts.</summary>
    /// <exception cref="RequestProblemException">The body is something else.</exception>
    public static Transaction Parse(ReadOnlyMemory<byte> json)
    {
        var body = RaftJson.Read<Body>(json, Explain);
        var transaction = new Transaction
        {
            If = [.. (body.If ?? []).Select((comparison, i) => Read(comparison, $"if[{i}]"))],
            Then = [.. (body.Then ?? []).Select((operation, i) => Read(operation, $"then[{i}]"))],
            Else = [.. (body.Else ?? []).Select((operation, i) => Read(operation, $"else[{i}]"))],
        };
        return TransactionRules.Problem(TransactionCodec.ToProto(transaction)) is { } problem ? throw Bad(problem) : transaction;
    }

    private static string Explain(JsonException e) => e.Path switch
    {
        { } path when path.EndsWith(".value", StringComparison.OrdinalIgnoreCase) =>
            $"{path[2..]} must be Base64. For plain text, use the field text.",
        ['$', '.', .. var path] =>
            $"The transaction is invalid at {path} in line {e.LineNumber + 1}. It must be like {Example}.",
        _ => $"The transaction is invalid in line {(e.LineNumber ?? 0) + 1}. It must be JSON like {Example}.",
    };

    private static Compare Read(Comparison? given, string at)
    {
        if (given?.Key is not { } key) throw Bad($"{at} {OfComparison}.");
        var relation = given.Operator switch
        {
            null or "=" or "==" => CompareOperator.Equal,
            "!=" => CompareOperator.NotEqual,
            "<" => CompareOperator.Less,
            ">" => CompareOperator.Greater,
            var other => throw Bad($"{at} has the operator '{other}'; it must be =, !=, < or >."),
        };
        return (ValueOf(given.Value, given.Text, at), given.Version, given.CreateRevision, given.Revision, given.Lease) switch
        {
            ({ } value, null, null, null, null) => Compare.Value(key, relation, value),
            (null, { } version, null, null, null) => Compare.Version(key, relation, version),
            (null, null, { } created, null, null) => Compare.CreateRevision(key, relation, created),
            (null, null, null, { } revision, null) => Compare.Revision(key, relation, revision),
            (null, null, null, null, { } lease) => Compare.Lease(key, relation, lease),
            _ => throw Bad($"{at} {OfComparison}."),
        };
    }

    private static KeyOperation Read(Operation? given, string at)
    {
        if (given is null || new[] { given.Get, given.GetPrefix, given.Put, given.Delete, given.DeletePrefix }
            .Count(key => key is not null) != 1)
            throw Bad($"{at} {OfOperation}.");
        return (given, ValueOf(given.Value, given.Text, at)) switch
        {
            ({ Put: { } key, TtlMs: { } time, Lease: null or 0, Limit: null, After: null }, { } value) => Lease.IsTimeToLive(time)
                ? KeyOperation.PutWithTimeToLive(key, value, TimeSpan.FromMilliseconds(time))
                : throw Bad($"{at} has the ttlMs {time}; it must be from 100 milliseconds to 3,650 days."),
            ({ TtlMs: not null }, _) => throw Bad($"{at} {OfOperation}."),
            ({ Put: { } key, Limit: null, After: null }, { } value) => KeyOperation.Put(key, value, given.Lease ?? 0),
            ({ Get: { } key, Lease: null, Limit: null, After: null }, null) => KeyOperation.Get(key),
            ({ Delete: { } key, Lease: null, Limit: null, After: null }, null) => KeyOperation.Delete(key),
            ({ GetPrefix: { } prefix, Lease: null }, null) => KeyOperation.GetPrefix(prefix, given.Limit ?? 0, given.After ?? ""),
            ({ DeletePrefix: "" }, _) =>
                throw Bad($"{at} has an empty prefix, which would delete all keys. Name one, or list the keys and delete each."),
            ({ DeletePrefix: { } prefix, Lease: null, After: null }, null) => KeyOperation.DeletePrefix(prefix, given.Limit ?? 0),
            _ => throw Bad($"{at} {OfOperation}."),
        };
    }

    private static byte[]? ValueOf(byte[]? bytes, string? text, string at)
    {
        if (bytes is not null && text is not null) throw Bad($"{at} has both value and text. Use one of them.");
        var value = text is null ? bytes : Encoding.UTF8.GetBytes(text);
        return value?.Length > ApiLimits.MaxValueBytes ? throw RequestBody.ValueTooLarge() : value;
    }

    private static RequestProblemException Bad(string detail) => RequestProblemException.BadRequest("Invalid body", detail);

    private sealed record Body(Comparison?[]? If = null, Operation?[]? Then = null, Operation?[]? Else = null);

    [JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)]
    private sealed record Comparison(
        string? Key = null, string? Operator = null, byte[]? Value = null, string? Text = null, long? Version = null,
        long? CreateRevision = null, long? Revision = null, long? Lease = null);

    [JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)]
    private sealed record Operation(
        string? Get = null, string? GetPrefix = null, string? Put = null, string? Delete = null, string? DeletePrefix = null,
        byte[]? Value = null, string? Text = null, long? Lease = null, int? Limit = null, string? After = null,
        long? TtlMs = null);
}
