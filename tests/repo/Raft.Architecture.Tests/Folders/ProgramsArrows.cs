namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Programs may use which.</summary>
internal static class ProgramsArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Programs",
    [
        ("Serialization", []),
        ("Configuration", []),
        ("Addresses", ["Configuration"]),
        ("Logging", ["Configuration"]),
        ("Security", ["Configuration", "Addresses", "Logging"]),
        ("Hosting", ["Configuration", "Addresses", "Logging", "Security"]),
    ]);
}
