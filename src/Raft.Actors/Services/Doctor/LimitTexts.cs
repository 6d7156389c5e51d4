using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>What the doctor says of each limit.</summary>
internal static class LimitTexts
{
    private const string Slow = "If this lasts, look for a slow disk, follower or state machine, or send less at a time.";
    private const string MoreMemory = "Or give the process more memory: its loads share a third of its heap.";
    private const string Undelivered =
        "Check that all groups have a leader, and read the errors with raft messages and raft effects.";

    /// <returns>What is counted, after an amount; what is refused at the limit, if anything, in the plural; and advice.</returns>
    public static (string Things, string? Refused, string Advice) Of(string limit, SettingNames names) => limit switch
    {
        LimitNames.StateBytes => ("of state", "writes that need space",
            "Delete unused items through the API, or enlarge the disk. If you have set raft.max-state-bytes, raise it on one "
                + "node at a time."),
        LimitNames.Leases => ("leases", "new leases and locks",
            "Look with raft lease list for a program that leaves leases behind, or raise raft.max-leases on one node at a time. "
            + "Revoking a lease deletes its keys and takes its locks from their holder."),
        LimitNames.KeysOfLease => ("keys on one lease", "further keys of that lease",
            "raft lease list shows which one it is. Use several leases, or give each key a time to live."),
        LimitNames.PendingProposals => ("pending commands", "commands", Slow),
        LimitNames.PendingBytes => ("of pending commands", "commands", Slow),
        LimitNames.PendingBytesOfProcess => ("of pending commands in all its groups", "commands", Slow),
        LimitNames.PendingReads => ("pending reads", "reads", Slow),
        LimitNames.WaitingQueries => ("queries that wait, such as for locks or events", "such queries",
            "Use fewer waiters and subscriptions, or raise raft.max-pending-reads on one node at a time."),
        LimitNames.OutboxBytes => ("of undelivered messages", "messages of the group's actors", Undelivered),
        LimitNames.LaneMessages => ("undelivered messages of one actor to another", "further ones", Undelivered),
        LimitNames.LaneBytes => ("of undelivered messages of one actor to another", "further ones", Undelivered),
        LimitNames.AnsweredCalls => ("kept answers to calls between actors", "such calls", Undelivered),
        LimitNames.AnsweredBytes => ("of kept answers to calls between actors", "such calls", Undelivered),
        LimitNames.BusyActors => ("busy actors", "commands for further actors",
            "Look for handlers that wait for long, or spread the actors over more groups."),
        LimitNames.ActorQueue => ("calls that wait for one actor", "further calls of a stuck or asynchronous handler",
            "Look for a slow handler with raft actors, or divide that actor's work among several."),
        LimitNames.Shapes => ("shapes of stored data in use", null,
            "At the limit it forgets all other shapes. Send commands to actors that were stored by old builds, or delete them."),
        LimitNames.Members => ("members in its group", "new members", "Remove those that are gone with raft members remove."),
        LimitNames.ClientRequests => ("pending requests in one client", "further requests of that client",
            $"{Slow} The limit is raft.client.max-pending-requests."),
        LimitNames.Subscriptions => ("subscriptions to actors", "further ones",
            "Spread the subscribers over more processes, or raise raft.client.max-pending-requests."),
        LimitNames.BroadcastNames => ("of memory for the watched names of broadcasts", "watches of further names",
            "Look for watches that never end, or give the processes more memory."),
        LimitNames.BroadcastBytes => ("of messages for the watchers of broadcasts", null,
            "At the limit the oldest are dropped. Look for watchers that read slowly, or not at all."),
        LimitNames.Groups => ("groups in its catalog", "new groups",
            "Raise raft.max-groups on one process at a time. A dropped group counts until all its nodes have deleted it."),
        LimitNames.Processes => ("placed processes in its catalog", "new processes",
            "The limit is fixed. To grow further, use larger machines."),
        LimitNames.Tokens => ("tokens", "new tokens", "Find expired ones with raft token list, and revoke those."),
        LimitNames.Watches => ("watches and waits for locks", "further ones",
            $"Spread the clients over more nodes or gateways, or raise {names.MaxWatches}."),
        LimitNames.EventStreams => ("event streams", "further ones", "Close unused dashboards, or open them at other nodes."),
        LimitNames.MemoryOfIdleActors => ("of memory for idle actors", null, "They leave when other loads need their room."),
        LimitNames.MemoryOfHandlers => ("of memory for busy actors", null,
            $"At the limit, calls wait. Keep large collections in a StoredList or StoredDictionary. {MoreMemory}"),
        LimitNames.MemoryOfCommands => ("of memory for pending commands", "commands", $"{Slow} {MoreMemory}"),
        LimitNames.MemoryOfBodies => ("of memory for the bodies of requests", "large requests",
            $"Send fewer large requests at a time. {MoreMemory}"),
        LimitNames.MemoryOfPages => ("of memory for answers on their way", "large reads",
            $"Look for subscribers, watchers and other clients that read slowly. {MoreMemory}"),
        LimitNames.MemoryOfSteps => ("of memory for workflows with steps under way", null,
            $"At the limit, the steps of other workflows wait. Look for a slow provider or long histories. {MoreMemory}"),
        _ => ($"of {limit}", "some requests", "Ask a node of the newest release for advice."),
    };
}
