namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Actors.Lease may use which.</summary>
internal static class LeaseArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Actors.Lease",
    [
        ("Holding", []),
        (Arrows.Root, ["Holding"]),
    ]);
}
