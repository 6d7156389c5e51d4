using System.ComponentModel;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A lease that was granted or renewed.</summary>
internal sealed record GrantAnswer(
    [property: Description("The lease's id: the log index of its grant.")] long Id,
    [property: Description("The lease lasts at least this many ms from when the request was first sent.")] long TtlMs);

/// <summary>A lease that was revoked.</summary>
internal sealed record RevokedLeaseAnswer(long Id);

/// <summary>A lease in a page.</summary>
internal sealed record LeaseAnswer(
    long Id,
    [property: Description("For how many ms it lasts after each renewal.")] long TtlMs,
    [property: Description("What is left of that, as the leader counts. A change of leader can raise it.")] long RemainingMs,
    [property: Description("The number of keys that end with it.")] int KeyCount)
{
    public static LeaseAnswer Of(LeaseInfo lease) => new(
        lease.Id, (long)lease.TimeToLive.TotalMilliseconds, (long)lease.Remaining.TotalMilliseconds, lease.KeyCount);
}

/// <summary>A lease and a page of its keys.</summary>
internal sealed record LeaseKeysAnswer(
    LeaseAnswer Lease,
    IReadOnlyList<string> Keys,
    [property: Description("The `after` of the next page; null on the last page.")] string? Next)
{
    public static LeaseKeysAnswer Of(LeaseDetails details) =>
        new(LeaseAnswer.Of(details.Lease), details.Keys, details.More ? details.Keys[^1] : null);
}

/// <summary>A page of leases.</summary>
internal sealed record LeasePageAnswer(
    IReadOnlyList<LeaseAnswer> Leases,
    [property: Description("The `after` of the next page; null on the last page.")] long? Next);
