using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Coordination;

namespace Raft.Client;

/// <summary>The responses about leases, transactions and locks. All fields are required, so other servers' JSON fails.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(GrantJson))]
[JsonSerializable(typeof(RevokedJson))]
[JsonSerializable(typeof(LeaseKeysJson))]
[JsonSerializable(typeof(LeasePageJson))]
[JsonSerializable(typeof(LockStateJson))]
[JsonSerializable(typeof(LockChangeJson))]
[JsonSerializable(typeof(LockPageJson))]
[JsonSerializable(typeof(ContendersJson))]
[JsonSerializable(typeof(TransactionResult))]
internal sealed partial class CoordinationJson : JsonSerializerContext;

internal sealed record GrantJson(long Id, long TtlMs);

internal sealed record RevokedJson(long Id);

internal sealed record LeaseJson(long Id, long TtlMs, long RemainingMs, int KeyCount)
{
    public LeaseInfo ToInfo() => new(Id, TimeSpan.FromMilliseconds(TtlMs), TimeSpan.FromMilliseconds(RemainingMs), KeyCount);
}

internal sealed record LeaseKeysJson(LeaseJson Lease, string[] Keys, string? Next);

internal sealed record LeasePageJson(LeaseJson[] Leases, long? Next);

internal sealed record LockStateJson(
    [property: JsonConverter(typeof(JsonStringEnumConverter<LockStatus>))] LockStatus Status,
    long FencingToken,
    LockContender? Holder)
{
    public LockState ToState() => new(Status, FencingToken, Holder);
}

internal sealed record LockChangeJson(string Name, long Lease);

internal sealed record LockPageJson(LockInfo[] Locks, string? Next);

internal sealed record ContendersJson(LockContender[] Contenders, bool More);
