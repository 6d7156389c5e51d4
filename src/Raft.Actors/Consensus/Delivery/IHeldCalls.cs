namespace Raft.Actors.Delivery;

/// <summary>
/// The calls that a leader makes to other groups while it decides. They are no effects, but the snapshots of a backup fit
/// together only if a <see cref="Protocol.HoldEffects"/> covers them too. No method blocks.
/// </summary>
internal interface IHeldCalls
{
    /// <summary>A hold begins or goes on.</summary>
    /// <param name="freezes">Whether the snapshots follow, so that no call or answer may get through any more.</param>
    /// <returns>What stands in the way, as a clause; null for nothing.</returns>
    string? Hold(bool freezes);

    /// <summary>The last hold has ended, if there was one.</summary>
    void Open();
}
