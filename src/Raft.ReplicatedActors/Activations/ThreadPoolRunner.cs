namespace Raft.ReplicatedActors.Activations;

#pragma warning disable RS0030 // A simulation has a runner of its own.

/// <summary>Runs handlers on the thread pool.</summary>
internal sealed class ThreadPoolRunner : IHandlerRunner
{
    public void Run(HandlerJob job) => ThreadPool.UnsafeQueueUserWorkItem(static job => job.Run(), job, preferLocal: false);

    public void Resume(Action action) => ThreadPool.UnsafeQueueUserWorkItem(static act => act(), action, preferLocal: false);
}
