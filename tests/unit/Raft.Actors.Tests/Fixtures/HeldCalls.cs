using Raft.Actors.Delivery;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>Calls that remember what a hold has asked of them, and name that as their obstacle.</summary>
internal sealed class HeldCalls : IHeldCalls
{
    public string State { get; private set; } = "open";

    public string? Hold(bool freezes) => State = freezes ? "frozen" : "held";

    public void Open() => State = "open";
}
