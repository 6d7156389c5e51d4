namespace Raft.Actors.Protocol;

/// <summary>How much is used of something that refuses work when it is full.</summary>
/// <param name="Name">One of <see cref="LimitNames"/>, or a name of a later release.</param>
/// <param name="Used">The amount in use.</param>
/// <param name="Max">The limit; 0 if there is none.</param>
internal readonly record struct LimitUse(string Name, long Used, long Max)
{
    private const double WarningShare = 0.8;

    public double Share => (double)Used / Max;

    public bool IsNearlyFull => Share >= WarningShare;
}

/// <summary>The names of the limits, in metrics and messages (docs/metrics.md).</summary>
internal static class LimitNames
{
    public const string StateBytes = "state-bytes";
    public const string Leases = "leases";
    public const string KeysOfLease = "keys-of-lease";
    public const string PendingProposals = "pending-proposals";
    public const string PendingBytes = "pending-bytes";
    public const string PendingBytesOfProcess = "pending-bytes-of-process";
    public const string PendingReads = "pending-reads";
    public const string WaitingQueries = "waiting-queries";
    public const string OutboxBytes = "outbox-bytes";
    public const string LaneMessages = "lane-messages";
    public const string LaneBytes = "lane-bytes";
    public const string AnsweredCalls = "answered-calls";
    public const string AnsweredBytes = "answered-bytes";
    public const string BusyActors = "busy-actors";
    public const string ActorQueue = "actor-queue";
    public const string Shapes = "shapes";
    public const string Members = "members";
    public const string ClientRequests = "client-requests";
    public const string Subscriptions = "subscriptions";
    public const string BroadcastNames = "broadcast-names";
    public const string BroadcastBytes = "broadcast-bytes";
    public const string Groups = "groups";
    public const string Processes = "processes";
    public const string Tokens = "tokens";
    public const string Watches = "watches";
    public const string EventStreams = "event-streams";
    public const string MemoryOfIdleActors = "heap-bytes-of-idle-actors";
    public const string MemoryOfHandlers = "heap-bytes-of-handlers";
    public const string MemoryOfCommands = "heap-bytes-of-commands";
    public const string MemoryOfBodies = "heap-bytes-of-bodies";
    public const string MemoryOfPages = "heap-bytes-of-pages";
    public const string MemoryOfSteps = "heap-bytes-of-steps";
}
