namespace Raft.Actors.Sessions;

/// <summary>What a replica's node learns of its idempotency keys.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Lifetime">See <see cref="SessionLimits.KeyLifetime"/>.</param>
/// <param name="Bytes">How much of the quota they take.</param>
/// <param name="ExpireIn">
/// The log time from the newest entry until the next key expires; zero or less if expired ones are left. Null if none waits.
/// </param>
internal readonly record struct KeyUse(long Count, TimeSpan? Lifetime, long Bytes, TimeSpan? ExpireIn);
