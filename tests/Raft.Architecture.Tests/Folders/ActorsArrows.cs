namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Actors may use which.</summary>
internal static class ActorsArrows
{
    /// <summary>Folders that know nothing of actors.</summary>
    public static readonly string[] Pure =
        ["Protocol", "Effects", "Events", "Log", "Quorums", "Replication", "Membership", "Sessions", "Storage", "Signing"];

    public static readonly Arrows Table = Arrows.Of("src/Raft.Actors",
    [
        ("Protocol", []),
        ("Formatting", []),
        ("Effects", ["Protocol"]),
        ("Events", ["Protocol"]),
        ("Log", ["Protocol", "Events"]),
        ("Quorums", ["Protocol", "Events"]),
        ("Replication", ["Protocol", "Events"]),
        ("Membership", ["Protocol", "Events", "Quorums"]),
        ("Sessions", ["Protocol", "Effects"]),
        ("Storage", ["Protocol", "Events"]),
        ("Signing", ["Protocol", "Log", "Storage"]),
        ("Telemetry", ["Protocol", "Events", "Quorums", "Membership"]),
        ("Watching", ["Protocol"]),
        ("StateMachines", ["Protocol", "Effects", "Sessions", "Storage", "Telemetry", "Watching"]),
        ("Configuration", ["Protocol", "Membership", "Signing", "StateMachines"]),
        ("Serialization", ["Protocol", "Events"]),
        ("Links", ["Protocol", "Membership", "Configuration"]),
        ("Reporting", ["Protocol", "Membership", "Configuration", "Links"]),
        ("Nodes", [.. Pure, "Configuration", "Serialization", "Telemetry", "StateMachines", "Links", "Watching"]),
        ("Clients", [.. Pure, "Configuration", "Serialization", "Telemetry", "StateMachines", "Nodes"]),
        ("Inspection", ["Protocol", "Configuration", "Serialization"]),
        ("Monitoring", [.. Pure, "Configuration", "Serialization", "Telemetry", "Nodes"]),
        ("Backups", [.. Pure, "Configuration", "Serialization", "Nodes"]),
        ("Groups",
        [
            .. Pure, "Backups", "Configuration", "Serialization", "Telemetry", "StateMachines", "Links", "Nodes", "Clients",
            "Inspection", "Monitoring", "Watching",
        ]),
        ("Doctor", [.. Pure, "Formatting", "Monitoring", "Groups"]),
        ("Catalog",
            [.. Pure, "Configuration", "StateMachines", "Nodes", "Clients", "Monitoring", "Watching", "Groups"]),
        ("Hosting",
        [
            .. Pure, "Configuration", "Serialization", "Telemetry", "StateMachines", "Nodes", "Clients", "Monitoring", "Groups",
            "Catalog", "Reporting", "Inspection", "Doctor",
        ]),
    ]);
}
