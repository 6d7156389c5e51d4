namespace Raft.Actors.Protocol;

/// <summary>
/// Makes a leader's process begin no delivery of an effect, and remove no effect that is delivered. It is answered by
/// <see cref="EffectsHeld"/>. The hold ends by itself, so a holder that dies stops nothing for good.
/// </summary>
/// <param name="Holder">Names the hold. The same name renews it.</param>
/// <param name="Milliseconds">How long it lasts from now on; 0 ends it.</param>
internal sealed record HoldEffects(string Holder, long Milliseconds);

/// <summary>The answer to <see cref="HoldEffects"/>.</summary>
/// <param name="WasHeld">Whether the hold has lasted since the holder's previous request.</param>
internal sealed record EffectsHeld(bool WasHeld);
