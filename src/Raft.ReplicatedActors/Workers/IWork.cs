namespace Raft.ReplicatedActors.Workers;

/// <summary>A synchronous stretch of a handler: its start, or what follows an await.</summary>
internal interface IWork
{
    /// <summary>Whether the handler is over its time limit, so that nobody waits for it any more.</summary>
    bool IsOverdue { get; }

    /// <summary>Runs the stretch on a worker. It never throws.</summary>
    void Run();

    /// <summary>The stretch has passed <see cref="WorkerStack.Limit"/>. The watchdog calls it meanwhile.</summary>
    void OnTooDeep();

    /// <summary>The stretch has still not returned some time after <see cref="OnTooDeep"/>.</summary>
    void OnRunaway();

    /// <summary>The stretch is overdue, and its thread can't be taken back.</summary>
    void OnStuck();
}
