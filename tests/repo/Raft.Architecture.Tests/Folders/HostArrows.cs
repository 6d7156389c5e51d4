namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Host may use which. The files beside the folders start the program and may use all.</summary>
internal static class HostArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Host",
    [
        ("Hooks", []),
        ("Telemetry", []),
        ("Api", []),
        ("Access", ["Api"]),
        ("Rendering", []),
        ("Client", ["Api"]),
        ("Locking", ["Client"]),
        ("Watch", ["Api", "Rendering", "Client"]),
        ("Http", ["Telemetry", "Api", "Access"]),
        ("Inspection", ["Api", "Access", "Rendering", "Http"]),
        ("Hosting", ["Hooks", "Api", "Access", "Http"]),
        ("Dev", ["Http", "Hosting"]),
        ("Commands",
        [
            "Hooks", "Telemetry", "Api", "Rendering", "Client", "Watch", "Inspection",
            "Access", "Hosting", "Dev", "Locking",
        ]),
        (Arrows.Root, ["Client", "Commands", "Hosting"]),
    ]);

    /// <summary>The folders of the commands follow the headings of <c>raft --help</c>, in their order.</summary>
    public static readonly Arrows Commands = Arrows.Of("src/Raft.Host/Commands",
    [
        ("Shared", []),
        ("Running", ["Shared"]),
        ("Using", ["Shared"]),
        ("Inspecting", ["Shared", "Using"]),
        ("Operating", ["Shared", "Using", "Inspecting"]),
        ("Securing", ["Shared"]),
        ("Testing", ["Shared", "Using"]),
        (Arrows.Root, ["Shared", "Running", "Using", "Inspecting", "Operating", "Securing", "Testing"]),
    ]);
}
