namespace Raft.Actors.Effects;

/// <summary>An effect that the leader could not deliver, and tries again.</summary>
/// <param name="Effect">The effect.</param>
/// <param name="Attempts">How often the delivery has failed since this node leads.</param>
/// <param name="Reason">Why it failed the last time.</param>
public sealed record FailedEffect(Effect Effect, int Attempts, string Reason);
