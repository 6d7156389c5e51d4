using System.ComponentModel;
using System.Text.Json.Serialization;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>The result of a transaction.</summary>
internal sealed record TransactionAnswer(
    [property: Description("Whether all comparisons held, so that `then` was executed and not `else`.")] bool Succeeded,
    [property: Description("One result for each operation that was executed.")] IReadOnlyList<OperationAnswer> Results,
    [property: Description("The revision of all its changes; if it can only read, the last log index that it reflects.")]
    long Index)
{
    [Description("The term of its log entry; absent if it needed none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Term { get; init; }

    public static TransactionAnswer Of(TransactionResult result) => new(
        result.Succeeded,
        [.. result.Results.Select(one => new OperationAnswer([.. one.Entries.Select(EntryAnswer.Of)], one.Deleted, one.More))],
        result.Index)
    {
        Term = result.Term,
    };
}

/// <summary>The result of an operation of a transaction.</summary>
internal sealed record OperationAnswer(
    [property: Description("The keys that it has read, in order.")] IReadOnlyList<EntryAnswer> Entries,
    [property: Description("The number of keys that it has deleted.")] int Deleted,
    [property: Description("Whether a limit has kept it from further keys with its prefix.")] bool More);

/// <summary>A key and all that the store knows of it.</summary>
internal sealed record EntryAnswer(
    string Key,
    [property: Description("The value, in Base64.")] byte[] Value,
    [property: Description("The log index of its last put.")] long Revision,
    [property: Description("The log index of the put that created it.")] long CreateRevision,
    [property: Description("The number of puts since it was created, including that one.")] long Version,
    [property: Description("The lease with which it ends; 0 for none.")] long Lease)
{
    [Description("The time to live with which the key was put, in milliseconds; absent if it has none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long TtlMs { get; init; }

    public static EntryAnswer Of(KeyEntry entry) =>
        new(entry.Key, entry.Value.ToArray(), entry.Revision, entry.CreateRevision, entry.Version, entry.Lease)
        {
            TtlMs = Milliseconds.Of(entry.TimeToLive),
        };
}

/// <summary>The result of a deletion by prefix.</summary>
internal sealed record DeletedAnswer(
    string Prefix,
    [property: Description("The number of keys that were deleted.")] int Deleted,
    [property: Description("Whether `limit` has left keys with the prefix.")] bool More,
    [property: Description("The log index of the write.")] long Index)
{
    public static DeletedAnswer Of(string prefix, TransactionAnswer result) =>
        new(prefix, result.Results[0].Deleted, result.Results[0].More, result.Index);
}
