using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Dispatching;

namespace Raft.Actors.Remote.Dispatching;

/// <summary>
/// The executor of a dispatcher for actors that never block: a mailbox runs on the thread that filled it, when that thread has
/// finished its current step (<see cref="RunBatch"/>), otherwise on a thread of the pool.
/// </summary>
/// <param name="config">The section of the dispatcher.</param>
/// <param name="prerequisites">What the dispatcher needs of its system.</param>
internal sealed class BatchingExecutor(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <summary>Creates the executor.</summary>
    /// <param name="id">The name of the dispatcher.</param>
    public override ExecutorService Produce(string id) => new Executor(id, Config.GetBoolean("joins-batches", true));

    private sealed class Executor(string id, bool joinsBatches) : ExecutorService(id)
    {
        public override void Execute(IRunnable run)
        {
            if (!joinsBatches || !RunBatch.TryAdd(run)) RunBatch.Queue(run);
        }

        public override void Shutdown()
        {
            // The threads belong to others.
        }
    }
}
