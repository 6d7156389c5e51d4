namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Actors.Remote may use which.</summary>
internal static class RemoteArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Actors.Remote",
    [
        ("Addresses", []),
        ("Joining", ["Addresses"]),
        ("Dispatching", []),
        ("Security", []),
        ("Signing", ["Security"]),
        ("Tcp", ["Dispatching", "Security", "Signing"]),
        (Arrows.Root, ["Addresses", "Joining", "Security", "Tcp"]),
    ]);
}
