namespace Raft.Actors.Delivery;

/// <summary>
/// The calls that a leader makes to other groups while it decides. They are no effects, but the snapshots of a backup fit
/// together only if a <see cref="Protocol.HoldEffects"/> covers them too. No method blocks.
/// </summary>
internal interface IHeldCalls
{
    /// <summary>A hold begins: no further command begins to call.</summary>
    /// <returns>Ends when the commands that have begun are applied, or after a short time. It does not fail.</returns>
    Task DrainAsync();

    /// <summary>All groups are drained, and their snapshots follow: no answer gets through any more.</summary>
    void Freeze();

    /// <summary>The last hold has ended, if there was one.</summary>
    void Open();
}
