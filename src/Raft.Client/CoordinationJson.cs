using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Coordination;

namespace Raft.Client;

/// <summary>The responses about leases, transactions and locks. All fields are required, so other servers' JSON fails.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(GrantJson))]
[JsonSerializable(typeof(RevokedJson))]
[JsonSerializable(typeof(LeaseKeysJson))]
[JsonSerializable(typeof(LeasePageJson))]
[JsonSerializable(typeof(LockState))]
[JsonSerializable(typeof(LockChangeJson))]
[JsonSerializable(typeof(LockPageJson))]
[JsonSerializable(typeof(ContendersJson))]
[JsonSerializable(typeof(TransactionResultJson))]
internal sealed partial class CoordinationJson : JsonSerializerContext;

internal sealed record GrantJson(long Id, long TtlMs);

internal sealed record RevokedJson(long Id);

internal sealed record LeaseJson(long Id, long TtlMs, long RemainingMs, int KeyCount)
{
    public LeaseInfo ToInfo() => new(Id, TimeSpan.FromMilliseconds(TtlMs), TimeSpan.FromMilliseconds(RemainingMs), KeyCount);
}

internal sealed record LeaseKeysJson(LeaseJson Lease, string[] Keys, string? Next);

internal sealed record LeasePageJson(LeaseJson[] Leases, long? Next);

internal sealed record LockChangeJson(string Name, long Lease);

internal sealed record LockPageJson(LockInfo[] Locks, string? Next);

internal sealed record ContendersJson(LockContender[] Contenders, bool More);

internal sealed record TransactionResultJson(bool Succeeded, OperationResultJson[] Results, long Index, long Term = 0)
{
    public TransactionResult ToResult() => new(Succeeded, [.. Results.Select(one => one.ToResult())], Index) { Term = Term };
}

internal sealed record OperationResultJson(EntryJson[] Entries, int Deleted, bool More)
{
    public KeyOperationResult ToResult() => new([.. Entries.Select(entry => entry.ToEntry())], Deleted, More);
}

internal sealed record EntryJson(
    string Key, ReadOnlyMemory<byte> Value, long Revision, long CreateRevision, long Version, long Lease, long TtlMs = 0)
{
    public KeyEntry ToEntry() => new(Key, Value, Revision, CreateRevision, Version, Lease)
    {
        TimeToLive = TtlMs == 0 ? null : TimeSpan.FromMilliseconds(TtlMs),
    };
}
