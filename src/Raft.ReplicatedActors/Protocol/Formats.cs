namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// What the entries of a group may contain. A leader raises the format by an entry, once all members have said that they can
/// apply it.
/// </summary>
internal static class Formats
{
    /// <summary>The group keeps failed messages in inboxes, and records the shapes of its data.</summary>
    public const int Inboxes = 1;

    /// <summary>The group keeps indexes, feeds of changes, and collections by row.</summary>
    public const int Rows = 2;

    /// <summary>Handlers that await have records, and refused messages a status of their own.</summary>
    public const int Records = 3;

    public const int Latest = Records;
}
