namespace Raft.ReplicatedActors.Protocol;

/// <summary>The numbers of a group's tables. State stores contain them, so they never change.</summary>
internal static class ActorTables
{
    public const int Actors = 1;
    public const int Events = 2;
    public const int Inboxes = 3;
    public const int Due = 64;
    public const int EventLogs = 65;
    public const int OldestEvents = 66;
}
