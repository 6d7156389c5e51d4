namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Actors may use which.</summary>
internal static class ActorsArrows
{
    /// <summary>Folders that know nothing of actors.</summary>
    public static readonly string[] Pure =
        ["Protocol", "Effects", "Events", "Log", "Quorums", "Replication", "Membership", "Sessions", "Storage", "Signing"];

    /// <summary>What every handler of a node may use.</summary>
    private static readonly string[] OfHandlers =
        [.. Pure, "Configuration", "Telemetry", "StateMachines", "Links", "Runtime", "State"];

    public static readonly Arrows Table = Arrows.Of("src/Raft.Actors",
    [
        // Core
        ("Protocol", []),
        ("Dispatching", []),
        ("Formatting", []),
        ("Events", ["Protocol"]),
        ("Serialization", ["Protocol", "Events"]),
        ("Log", ["Protocol", "Events"]),
        ("Quorums", ["Protocol", "Events"]),
        ("Membership", ["Protocol", "Events", "Quorums"]),
        ("Configuration", ["Protocol", "Membership"]),
        ("Telemetry", ["Protocol", "Events", "Quorums", "Membership", "Configuration"]),

        // IO
        ("Storage", ["Protocol", "Events"]),
        ("Stores", []),
        ("Signing", ["Protocol", "Log", "Storage"]),
        ("Links", ["Protocol", "Membership", "Configuration", "Dispatching", "Serialization", "Telemetry"]),
        ("Reporting", ["Protocol", "Formatting", "Membership", "Configuration", "Links"]),

        // StateMachines
        ("Stacks", []),
        ("Effects", ["Protocol"]),
        ("Sessions", ["Protocol", "Effects"]),
        ("Watching", ["Protocol"]),
        ("StateMachines", ["Protocol", "Effects", "Sessions", "Stacks", "Storage", "Stores", "Telemetry", "Watching"]),
        ("Tables", ["Protocol", "Formatting", "Stores", "StateMachines"]),
        ("GroupStates", ["Protocol", "Effects", "Sessions", "Watching", "StateMachines", "Tables"]),
        ("Deciding", ["Protocol", "Effects", "Log", "Sessions", "StateMachines", "Configuration", "GroupStates"]),
        ("Execution",
        [
            "Protocol", "Effects", "Sessions", "Configuration", "Telemetry", "Watching", "StateMachines", "Deciding", "Stores",
            "Tables", "GroupStates",
        ]),
        ("Integrity", ["Protocol", "Quorums", "Configuration", "StateMachines", "Telemetry"]),

        // Consensus
        ("Replication", ["Protocol", "Events"]),
        ("Runtime", ["Protocol", "Membership", "Configuration", "Telemetry", "Links"]),
        ("State", [.. Pure, "Configuration", "Serialization", "Telemetry", "Runtime"]),
        ("Applying",
        [
            "Protocol", "Events", "Storage", "Configuration", "Telemetry", "StateMachines", "Watching", "Runtime", "Integrity",
            "Deciding", "Execution", "Stores", "Tables", "Log", "Membership", "Sessions", "State",
        ]),
        ("SignedLogs", OfHandlers),
        ("Transfers", OfHandlers),
        ("Readmission", [.. OfHandlers, "Transfers"]),
        ("Snapshots", [.. OfHandlers, "Applying", "SignedLogs", "Readmission", "Formatting"]),
        ("Reads", [.. OfHandlers, "Applying", "Transfers"]),
        ("Proposals", [.. OfHandlers, "Applying", "Transfers", "Reads", "Deciding", "Execution"]),
        ("Hibernation", [.. OfHandlers, "Transfers", "Snapshots", "Reads", "Deciding"]),
        ("Delivery", [.. OfHandlers, "Applying", "Transfers", "Hibernation"]),
        ("Inspection", [.. OfHandlers, "Serialization", "Applying", "SignedLogs", "Transfers", "Snapshots", "Integrity"]),
        ("Reconfiguration", [.. OfHandlers, "Serialization", "Transfers", "Inspection"]),
        ("Bootstrapping", [.. OfHandlers, "Serialization", "Applying", "SignedLogs", "Readmission", "Snapshots"]),
        ("Admission",
            [.. OfHandlers, "Serialization", "SignedLogs", "Readmission", "Hibernation", "Reconfiguration", "Bootstrapping"]),
        ("Nodes",
        [
            .. OfHandlers, "Watching", "Applying", "SignedLogs", "Transfers", "Readmission", "Snapshots", "Reads", "Proposals",
            "Hibernation", "Delivery", "Inspection", "Reconfiguration", "Bootstrapping", "Admission", "Integrity", "Deciding",
            "Stores",
        ]),

        // Groups
        ("Clients", [.. Pure, "Dispatching", "Configuration", "Serialization", "Telemetry", "StateMachines", "Nodes"]),
        ("Monitoring", [.. Pure, "Configuration", "Serialization", "Telemetry", "Nodes"]),
        ("Backups", [.. Pure, "Configuration", "Serialization", "Runtime", "Nodes"]),
        ("Groups",
        [
            .. Pure, "Backups", "Configuration", "Serialization", "Telemetry", "StateMachines", "Links", "Nodes", "Clients",
            "Inspection", "Monitoring", "Watching", "Runtime", "Transfers", "Reads", "Delivery", "Stores", "Tables",
        ]),

        // Services
        ("KeyValue",
        [
            "Protocol", "Dispatching", "Configuration", "Telemetry", "Watching", "StateMachines", "Tables", "Execution",
            "Clients",
        ]),
        ("Archives", [.. Pure, "Formatting", "Configuration", "Serialization", "Storage", "Clients", "Backups", "Groups"]),
        ("Doctor", [.. Pure, "Formatting", "Configuration", "Monitoring", "Groups"]),
        ("Catalog",
        [
            .. Pure, "Configuration", "StateMachines", "GroupStates", "Execution", "Nodes", "Clients", "Monitoring", "Watching",
            "Groups", "Serialization",
        ]),
        ("Planning", [.. Pure, "Configuration", "Nodes", "Clients", "Groups", "Catalog"]),
        ("Placement",
        [
            .. Pure, "Configuration", "StateMachines", "Runtime", "Links", "Inspection", "Nodes", "Clients", "Watching", "Groups",
            "Catalog", "Planning", "Delivery",
        ]),
        ("Hosting",
        [
            .. Pure, "Configuration", "Serialization", "Telemetry", "StateMachines", "Nodes", "Clients", "Monitoring", "Groups",
            "Catalog", "Reporting", "Doctor", "Backups", "Inspection", "Planning", "Placement", "KeyValue", "Formatting",
            "Delivery", "Archives",
        ]),
    ]) with
    {
        Areas = ["Core", "IO", "StateMachines", "Consensus", "Groups", "Services"],
        Released =
        [
            ("Services/KeyValue/Store/", "StateMachines/KeyValue/"),
            ("Services/KeyValue/Calls/", "Clients/KeyValue/"),
            ("Services/KeyValue/", "Clients/"),
            ("Groups/RaftOptions", "Configuration/"),
        ],
    };
}
