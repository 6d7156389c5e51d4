using System.ComponentModel;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A lease that holds a lock or waits for it.</summary>
internal sealed record ContenderAnswer(
    [property: Description("Its key in the store, which ends with the lease.")] string Key,
    long Lease,
    [property: Description("The create revision of the key. Each holder of a lock has a higher one than those before.")]
    long FencingToken,
    [property: Description("Its value, in Base64.")] byte[] Value,
    [property: Description("The revision of the value.")] long Revision)
{
    public static ContenderAnswer Of(LockContender contender) =>
        new(contender.Key, contender.Lease, contender.FencingToken, contender.Value.ToArray(), contender.Revision);
}

/// <summary>A lock, as one lease or an observer sees it.</summary>
internal sealed record LockStateAnswer(
    string Name,
    [property: Description(
        "`held` if the lease of the request holds the lock, `waiting` if it is in the queue, and otherwise `absent`.")]
    string Status,
    [property: Description("The token of that lease, which is valid once it holds the lock; 0 if it is absent.")]
    long FencingToken,
    [property: Description("The holder; null if the lock is free.")] ContenderAnswer? Holder)
{
    public static LockStateAnswer Of(string name, LockState state) => new(
        name,
        state.Status.ToString().ToLowerInvariant(),
        state.FencingToken,
        state.Holder is { } holder ? ContenderAnswer.Of(holder) : null);
}

/// <summary>The place of a lease that was changed or given up.</summary>
internal sealed record LockChangeAnswer(string Name, long Lease);

/// <summary>A lock in a page.</summary>
internal sealed record LockAnswer(
    string Name,
    ContenderAnswer Holder,
    [property: Description("The number of contenders behind the holder.")] int Waiters)
{
    public static LockAnswer Of(LockInfo held) => new(held.Name, ContenderAnswer.Of(held.Holder), held.Waiters);
}

/// <summary>A page of the locks that are held.</summary>
internal sealed record LockPageAnswer(
    IReadOnlyList<LockAnswer> Locks,
    [property: Description("The `after` of the next page; null on the last page.")] string? Next);

/// <summary>The queue of a lock.</summary>
internal sealed record ContendersAnswer(
    string Name,
    [property: Description("The holder, and then those who wait, in order; empty if the lock is free.")]
    IReadOnlyList<ContenderAnswer> Contenders,
    [property: Description("Whether further contenders wait behind these.")] bool More);
