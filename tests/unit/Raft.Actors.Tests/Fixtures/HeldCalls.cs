using Raft.Actors.Delivery;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>Calls that are never finished, and remember what a hold has asked of them.</summary>
internal sealed class HeldCalls : IHeldCalls
{
    public bool MayHavePredecessor { get; init; }

    public string State { get; private set; } = "open";

    /// <summary>The age from which repetitions are to be shut out; null if nobody has asked for that.</summary>
    public TimeSpan? CutOffAt { get; private set; }

    public string? Hold(bool freezes) => State = freezes ? "frozen" : "draining";

    public bool CutOff(TimeSpan age)
    {
        CutOffAt = age;
        return true;
    }

    public void Open() => State = "open";
}
