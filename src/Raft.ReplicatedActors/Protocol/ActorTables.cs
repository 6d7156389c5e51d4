namespace Raft.ReplicatedActors.Protocol;

/// <summary>The numbers of a group's tables. State stores contain them, so they never change.</summary>
internal static class ActorTables
{
    public const int Actors = 1;
    public const int Events = 2;

    /// <summary>
    /// A row for each inbox, as release 0.4 wrote them. A start moves their messages to <see cref="Messages"/>.
    /// </summary>
    public const int WholeInboxes = 3;
    public const int Messages = 4;
    public const int Elements = 5;
    public const int Changes = 6;
    public const int Records = 7;
    public const int Due = 64;
    public const int EventLogs = 65;
    public const int OldestEvents = 66;
    public const int Inboxes = 67;
    public const int Lanes = 68;
    public const int DueLanes = 69;
    public const int FirstIds = 70;
    public const int Indexes = 71;
    public const int ChangeOrder = 72;
    public const int RefusedSizes = 73;
    public const int OpenRecords = 74;
    public const int ClosedRecords = 75;
}
