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
        ("States", [Arrows.Root, "Typed"]),
        ("Shapes", [Arrows.Root, "Protocol", "Typed", "States"]),
        ("Events", [Arrows.Root, "Protocol", "Shapes"]),
        ("Kinds", [Arrows.Root, "Protocol", "Typed", "States", "Shapes", "Events"]),
        ("Storage", [Arrows.Root, "Protocol", "States", "Shapes", "Events", "Kinds"]),
        ("Clients", [Arrows.Root, "Protocol", "Typed", "Requests", "Events", "Kinds"]),
        ("Activations",
            [Arrows.Root, "Protocol", "Typed", "Requests", "States", "Shapes", "Events", "Kinds", "Storage", "Clients"]),
        ("Reads", [Arrows.Root, "Protocol", "Requests", "States", "Shapes", "Events", "Kinds", "Storage", "Activations"]),
        ("Moves", [Arrows.Root, "Protocol", "Events", "Kinds", "Storage", "Clients", "Activations"]),
        ("Upgrades", [Arrows.Root, "Protocol", "Kinds", "Storage", "Activations"]),
        ("Machine",
            [Arrows.Root, "Protocol", "Shapes", "Events", "Kinds", "Storage", "Activations", "Reads", "Moves", "Upgrades"]),
        ("Slots", [Arrows.Root, "Protocol", "Kinds", "Clients"]),
        ("Workers", [Arrows.Root, "Protocol", "Kinds", "Activations"]),
        ("Inspection", [Arrows.Root, "Protocol", "Kinds", "Clients"]),
        ("Runtime",
        [
            Arrows.Root, "Protocol", "Events", "Kinds", "Storage", "Clients", "Activations", "Machine", "Slots", "Workers",
            "Inspection",
        ]),
        ("Hosting",
        [
            Arrows.Root, "Protocol", "Shapes", "Events", "Kinds", "Storage", "Clients", "Activations", "Slots", "Workers",
            "Inspection", "Runtime",
        ]),
    ]);
}
