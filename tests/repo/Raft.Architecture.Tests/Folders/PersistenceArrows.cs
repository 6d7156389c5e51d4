namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Actors.Persistence may use which. Clients and state share only the protocol.</summary>
internal static class PersistenceArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Actors.Persistence",
    [
        ("Protocol", []),
        ("Storage", ["Protocol"]),
        ("State", ["Protocol", "Storage"]),
        ("Clients", ["Protocol"]),
        ("Plugins", ["Clients", "Protocol"]),
        ("Import", ["Clients", "Plugins", "Protocol"]),
        ("Query", ["Clients", "Protocol"]),
        (Arrows.Root, ["Clients", "Plugins", "Protocol", "State"]),
    ]);
}
