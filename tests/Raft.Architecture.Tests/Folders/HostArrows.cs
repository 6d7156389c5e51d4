namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Host may use which. The files beside the folders start the program and may use all.</summary>
internal static class HostArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Host",
    [
        ("Storage", []),
        ("Hooks", []),
        ("Telemetry", []),
        ("Formatting", []),
        ("Api", []),
        ("Access", ["Api"]),
        ("Signing", []),
        ("Doctor", ["Storage", "Formatting", "Api"]),
        ("Answers", ["Doctor"]),
        ("Rendering", ["Formatting", "Answers"]),
        ("Client", ["Api"]),
        ("Watch", ["Formatting", "Api", "Rendering", "Client"]),
        ("Http", ["Telemetry", "Api", "Access", "Signing", "Doctor", "Answers"]),
        ("Inspection", ["Api", "Doctor", "Answers", "Rendering", "Http"]),
        ("Hosting", ["Storage", "Hooks", "Formatting", "Api", "Signing", "Http"]),
        ("Dev", ["Http", "Hosting"]),
        ("Commands",
        [
            "Storage", "Hooks", "Telemetry", "Formatting", "Api", "Answers", "Rendering", "Client", "Watch", "Inspection",
            "Access", "Signing", "Hosting", "Dev",
        ]),
        (Arrows.Root, ["Client", "Commands", "Hosting"]),
    ]);
}
