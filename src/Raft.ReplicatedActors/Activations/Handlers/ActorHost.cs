using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>What a process, or a simulation, provides for the handlers of one group.</summary>
internal sealed record ActorHost
{
    public const int DefaultHeldDeliveries = 16;
    public const int DefaultTopicBatch = 512;

    public static readonly TimeSpan DefaultHandlerTimeout = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan DefaultDrainTime = TimeSpan.FromSeconds(20);

    /// <summary>The number of the group; null if it is not known, and then no affinity key is checked.</summary>
    public int? Group { get; init; }

    /// <summary>Runs the handlers. A state machine that no node runs needs none.</summary>
    public IHandlerRunner Runner { get; init; } = null!;

    /// <summary>Whether a handler can end the process, so that the attempts of repeated commands go to the log.</summary>
    public bool NotesAttempts { get; init; }

    /// <summary>Sends a command to the group, which may get lost. It does not block, and is called from any thread.</summary>
    public Action<ActorCommand> Report { get; init; } = _ => { };

    /// <summary>Sends the message of a broadcast, without blocking.</summary>
    public Action<BroadcastMessage> Broadcast { get; init; } = _ => { };

    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>The name of the group, for the log.</summary>
    public string Name { get; init; } = "";

    /// <summary>Shows the handlers to operators; null if nobody can ask.</summary>
    public ActivityReporter? Activity { get; init; }

    /// <summary>Learns, on the leader, of a message or reminder that has gone into an inbox, or has failed there again.</summary>
    public Action<Call, InboxMessage> OnKept { get; init; } = (_, _) => { };

    /// <summary>Learns how many messages the inboxes of the group's kinds have; none once the node has stopped.</summary>
    public Action<IReadOnlyList<InboxCounts>> OnInboxes { get; init; } = _ => { };

    /// <summary>Learns how many workflows of a kind are paused in the group; none once the node has stopped.</summary>
    public Action<string, long> OnPausedCount { get; init; } = (_, _) => { };

    /// <summary>The newest format that the process says it applies. A simulation lowers it for an earlier release.</summary>
    public int LatestFormat { get; init; } = Formats.Latest;

    /// <summary>Learns of work that has outlived its handler and used the actor; on any thread.</summary>
    public Action<Exception> OnLateWork { get; init; } = _ => { };

    /// <summary>Gets this node's copies of actors that the leader's have replaced, before any snapshot lacks them.</summary>
    public Action<IReadOnlyList<(string Key, ActorRecord Record)>> OnReplaced { get; init; } = _ => { };

    /// <summary>Returns what sends the calls of handlers. It is called for each, from any thread.</summary>
    public Func<ICallSender> Calls { get; init; } = () => throw new ActorDefinitionException("No other actors are hosted here.");

    public HeapBudget Heap { get; init; } = HeapBudget.Ample;

    /// <summary>Holds back those calls during a backup.</summary>
    public CallHold Hold { get; init; } = new();

    /// <summary>Takes slots that have left the group to their target, without blocking; null if no slots can move.</summary>
    public Action<SlotHandoff>? SendHandoff { get; init; }

    /// <summary>
    /// Learns that a term of this node begins, and gets a thread-safe test whether it lasts. It does not block.
    /// </summary>
    public Action<Func<bool>> OnLeading { get; init; } = _ => { };

    /// <summary>For how long a planned change waits for the handlers that are running.</summary>
    public TimeSpan DrainTime { get; init; } = DefaultDrainTime;

    /// <summary>With more running handlers, a message is acknowledged when its handler begins, at a write's cost.</summary>
    public int HeldDeliveries { get; init; } = DefaultHeldDeliveries;

    /// <summary>The number of subscribers and events that one command of a topic passes over.</summary>
    public int TopicBatch { get; init; } = DefaultTopicBatch;

    /// <summary>If set, each handler that has awaited a command runs twice, and this learns why a second run differs.</summary>
    public Action<string>? OnRehearsalFailed { get; init; }

    /// <summary>What the process knows of the owners of slots; null if no slots can move.</summary>
    public SlotRoutes? Routes { get; init; }

    /// <summary>Whether the group can trust its slots after so many recoveries.</summary>
    public Predicate<int> AreSlotsRepaired { get; init; } = _ => true;

    /// <summary>Returns the name of one of the first groups; null if no slots can move.</summary>
    public Func<int, string>? NameOfGroup { get; init; }

    /// <summary>Adds to the number of stored actors whose affinity keys are still to be checked. Thread-safe.</summary>
    public Action<int> CountUnchecked { get; init; } = _ => { };

    public MoveLimits MoveLimits { get; init; } = MoveLimits.Default;

    /// <summary>The services for the constructors of actors.</summary>
    public IServiceProvider? Services { get; init; }

    public ActorFilters Filters { get; init; } = ActorFilters.None;

    public TimeSpan HandlerTimeout { get; init; } = DefaultHandlerTimeout;

    public WorkflowSettings Workflows { get; init; } = new();

    public Debugging Debugging { get; init; } = Debugging.Never;

    /// <summary>Null unless the application has a clock of its own.</summary>
    public ServiceClock? Clock { get; init; }

    /// <summary>How far a test has advanced that clock. Handlers see that much more than the log time.</summary>
    public TimeSpan Lead => Clock?.Lead() ?? default;

    /// <summary>Returns the group that has a slot, as far as the process knows.</summary>
    public int OwnerOf(int slot) => Routes?.Owners.OwnerOf(slot) ?? Slot.FirstOwnerOf(slot);
}
