namespace Raft.Architecture.Tests.Folders;

/// <summary>
/// Which folder of Raft.ReplicatedActors may use which. The files beside the folders are what the author of an actor uses, and
/// use none of them.
/// </summary>
internal static class ReplicatedActorsArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.ReplicatedActors",
    [
        (Arrows.Root, []),
        ("Protocol", [Arrows.Root]),
        ("Typed", [Arrows.Root]),
        ("Requests", [Arrows.Root, "Protocol"]),
        ("Ordering", [Arrows.Root, "Typed"]),
        ("Collections", [Arrows.Root, "Protocol", "Ordering"]),
        ("Search", [Arrows.Root, "Protocol", "Typed", "Ordering"]),
        ("Projections", [Arrows.Root]),
        ("States", [Arrows.Root, "Protocol", "Typed", "Collections"]),
        ("Shapes", [Arrows.Root, "Protocol", "Typed", "Collections", "States"]),
        ("Indexes", [Arrows.Root, "Protocol", "Ordering", "Search", "States", "Shapes"]),
        ("Events", [Arrows.Root, "Protocol", "Shapes"]),
        ("Kinds", [Arrows.Root, "Protocol", "Typed", "Collections", "Search", "States", "Shapes", "Indexes", "Events"]),
        ("Storage", [Arrows.Root, "Protocol", "Collections", "States", "Shapes", "Events", "Kinds"]),
        ("Broadcasts", [Arrows.Root, "Protocol", "Typed", "Requests", "States", "Shapes", "Kinds"]),
        ("Clients",
            [Arrows.Root, "Protocol", "Typed", "Requests", "Search", "States", "Shapes", "Events", "Kinds", "Broadcasts"]),
        ("Activations",
        [
            Arrows.Root, "Protocol", "Typed", "Requests", "Collections", "Search", "States", "Shapes", "Indexes", "Events",
            "Kinds", "Storage", "Clients", "Broadcasts",
        ]),
        ("Workflows",
        [
            Arrows.Root, "Protocol", "Typed", "Requests", "Collections", "Search", "States", "Kinds", "Storage", "Clients",
            "Activations",
        ]),
        ("Topics", [Arrows.Root, "Protocol", "Typed", "Collections", "Kinds", "Clients", "Activations"]),
        ("Reads",
        [
            Arrows.Root, "Protocol", "Requests", "Ordering", "Collections", "States", "Shapes", "Indexes", "Events", "Kinds",
            "Storage", "Activations",
        ]),
        ("Moves", [Arrows.Root, "Protocol", "Events", "Kinds", "Storage", "Clients", "Activations"]),
        ("Upgrades", [Arrows.Root, "Protocol", "Kinds", "Storage", "Activations"]),
        ("Upkeep", [Arrows.Root, "Protocol", "Shapes", "Indexes", "Kinds", "Storage", "Activations"]),
        ("Machine",
        [
            Arrows.Root, "Protocol", "Shapes", "Indexes", "Events", "Kinds", "Storage", "Activations", "Reads", "Moves",
            "Upgrades", "Upkeep",
        ]),
        ("Slots", [Arrows.Root, "Protocol", "Kinds", "Clients"]),
        ("Workers", [Arrows.Root, "Protocol", "Kinds", "Activations"]),
        ("Inspection",
        [
            Arrows.Root, "Protocol", "Typed", "Ordering", "Search", "States", "Shapes", "Indexes", "Kinds", "Clients",
            "Workflows",
        ]),
        ("Runtime",
        [
            Arrows.Root, "Protocol", "Search", "Projections", "Shapes", "Events", "Kinds", "Storage", "Clients", "Activations",
            "Machine", "Slots", "Workers", "Inspection", "Indexes", "Broadcasts",
        ]),
        ("Hosting",
        [
            Arrows.Root, "Protocol", "Projections", "Shapes", "Events", "Kinds", "Storage", "Clients", "Activations", "Slots",
            "Workers", "Inspection", "Runtime", "Workflows", "Topics", "Typed", "Broadcasts",
        ]),
    ]);
}
