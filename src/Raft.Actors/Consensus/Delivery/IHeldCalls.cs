namespace Raft.Actors.Delivery;

/// <summary>
/// The calls that a leader makes to other groups while it decides. They are no effects, but the snapshots of a backup fit
/// together only if a <see cref="Protocol.HoldEffects"/> covers them too. No method blocks.
/// </summary>
internal interface IHeldCalls
{
    /// <summary>Whether an earlier leader may have made calls for a command that its client sends again.</summary>
    bool MayHavePredecessor { get; }

    /// <summary>
    /// Whether a command that must end before the freeze waits for effects. No snapshot has been taken then, so they may go on.
    /// </summary>
    bool NeedsEffects => false;

    /// <summary>A hold begins or goes on: no further command begins to call, and those that have begun may end.</summary>
    /// <param name="freezes">Whether the snapshots follow. If all is finished, no call or answer gets through any more.</param>
    /// <returns>What is unfinished, or has come since the freeze, as a clause; null for nothing.</returns>
    string? Hold(bool freezes);

    /// <summary>
    /// Has the log say, once in a term, that a command which can call is not run again if it is this old now. A backup may have
    /// only a part of its work, so it must not succeed later.
    /// </summary>
    /// <returns>Whether that is applied; until then the caller asks again.</returns>
    bool CutOff(TimeSpan age);

    /// <summary>The last hold has ended, if there was one.</summary>
    void Open();
}
