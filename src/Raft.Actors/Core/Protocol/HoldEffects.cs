namespace Raft.Actors.Protocol;

/// <summary>
/// Makes a leader's process begin no delivery of an effect, and remove no effect that is delivered. It is answered by
/// <see cref="EffectsHeld"/>. The hold ends by itself, so a holder that dies stops nothing for good.
/// </summary>
/// <param name="Holder">Names the hold. The same name renews it.</param>
/// <param name="Milliseconds">How long it lasts from now on; 0 ends it.</param>
internal sealed record HoldEffects(string Holder, long Milliseconds)
{
    /// <summary>Whether the calls between the groups have had their time to end, and the snapshots follow.</summary>
    public bool Freezes { get; init; }
}

/// <summary>The answer to <see cref="HoldEffects"/>.</summary>
/// <param name="WasHeld">Whether the hold has lasted since the holder's previous request.</param>
internal sealed record EffectsHeld(bool WasHeld)
{
    /// <summary>The <see cref="WaitMilliseconds"/> of an obstacle that only an operator can remove.</summary>
    public const long ForEver = -1;

    /// <summary>Whether the hold covers calls to other groups. A process that is starting does not know of them yet.</summary>
    public bool CoversCalls { get; init; }

    /// <summary>Why a snapshot could have only a part of such calls, as a clause; empty if it can't.</summary>
    public string Obstacle { get; init; } = "";

    /// <summary>How long that obstacle lasts, with or without a hold; 0 if that is not known.</summary>
    public long WaitMilliseconds { get; init; }
}
