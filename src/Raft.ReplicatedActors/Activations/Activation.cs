using Raft.ReplicatedActors.Activations.Transactions;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>An actor on the leader of its group: its queue, its object, and its state with the pending decisions.</summary>
internal sealed class Activation
{
    private long _bytes;
    private long _idleBytes;

    public Activation(string key) => (Key, IdleNode) = (key, new LinkedListNode<Activation>(this));

    public string Key { get; }

    public JobQueue<ActorJob> Waiting { get; } = new(CommandSequencer.MaxWaiting);

    /// <summary>Calls within a transaction. They go first, because a command that waits may wait for that transaction.</summary>
    public List<ActorJob>? Joining { get; set; }

    /// <summary>How many transactions have gone before the first job that waits.</summary>
    public int Overtakings { get; set; }

    public ActorJob? Running { get; set; }

    /// <summary>The transaction that has the actor to itself.</summary>
    public Transaction? Holder { get; set; }

    /// <summary>What the next handler sees, as long as there are <see cref="Unsettled"/> decisions or a holder.</summary>
    public ActorRecord? Tentative { get; set; }

    /// <summary>The object, unless a job has it.</summary>
    public ActorInstance? Instance { get; set; }

    /// <summary>The number of its decisions that are appended, but not applied.</summary>
    public int Unsettled { get; set; }

    /// <summary>Whether no handler may build on those decisions.</summary>
    public bool MustSettle { get; set; }

    /// <summary>Whether the object has seen a command that took no effect, and so must not be used again.</summary>
    public bool IsSpoiled { get; set; }

    /// <summary>Whether its slot is leaving the group, so that nothing that its handlers do counts.</summary>
    public bool IsEvicted { get; set; }

    /// <summary>The actor's timers, by their names; null for none.</summary>
    public Dictionary<string, ActivationTimer>? Timers { get; set; }

    /// <summary>Whether a decision that is not applied yet starts or stops timers, so that ticks must wait for it.</summary>
    public bool ChangesTimers { get; set; }

    public LinkedListNode<Activation> IdleNode { get; }

    /// <summary>What it holds of the process's budget for its jobs and decisions.</summary>
    public ref long Bytes => ref _bytes;

    /// <summary>What it holds for its object while it is idle.</summary>
    public ref long IdleBytes => ref _idleBytes;

    public bool AwaitsMemory { get; set; }

    /// <summary>The size of the messages and reminders in its large decisions, since all were last applied.</summary>
    public long SentBytes { get; set; }

    /// <summary>Since when it has had jobs of which none can start; null unless that is so.</summary>
    public TimeSpan? BlockedAt { get; set; }

    /// <summary>The number of its jobs that have not started.</summary>
    public int Queued => Waiting.Count + (Joining?.Count ?? 0);

    public TimeSpan IdleSince { get; set; }

    public bool IsIdle =>
        Running is null && Holder is null && Unsettled == 0 && Waiting.Count == 0 && Joining is not { Count: > 0 };

    /// <summary>Stops waiting for all its jobs.</summary>
    public void Abandon(string why)
    {
        // From the last one on, so that none is started by its predecessor after that has been passed.
        foreach (var job in Waiting.Reverse()) job.Abandon(why);
        foreach (var job in Joining ?? []) job.Abandon(why);
        Running?.Abandon(why);
    }

    /// <summary>Abandons all its jobs, and returns them in their order.</summary>
    public List<ActorJob> Evict()
    {
        Abandon("The actor moves to another group.");
        List<ActorJob> jobs = Running is null ? [.. Waiting] : [Running, .. Waiting];
        (IsEvicted, Running, Joining) = (true, null, null);
        Waiting.Clear();
        return jobs;
    }
}
