using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Dispatch;
using Raft.Actors.Dispatching;

namespace Raft.Actors.Sql;

/// <summary>
/// The executor of a dispatcher that has one thread, for an actor that blocks while the disk works. Between messages the thread
/// sleeps; those of Akka's own dispatchers with dedicated threads spin for a while, which costs more than a write.
/// </summary>
/// <param name="config">The section of the dispatcher.</param>
/// <param name="prerequisites">What the dispatcher needs of its system.</param>
internal sealed class JournalThread(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <summary>Starts the thread.</summary>
    /// <param name="id">The name of the dispatcher, and of the thread.</param>
    public override ExecutorService Produce(string id) => new Executor(id);

#pragma warning disable CA1001 // Work may still arrive after the shutdown, and would need the event.
    private sealed class Executor : ExecutorService
#pragma warning restore CA1001
    {
        private readonly ConcurrentQueue<IRunnable> _waiting = new();
        private readonly AutoResetEvent _awake = new(initialState: false);
        private volatile bool _isShutDown;
        private int _sleeps;

        public Executor(string id)
            : base(id) => new Thread(Run) { Name = id, IsBackground = true }.Start();

        public override void Execute(IRunnable run)
        {
            _waiting.Enqueue(run);
            Wake();
        }

        public override void Shutdown()
        {
            _isShutDown = true;
            Wake();
        }

        private void Wake()
        {
            if (Interlocked.Exchange(ref _sleeps, 0) == 1) _awake.Set();
        }

        private void Run()
        {
            while (true)
            {
                while (_waiting.TryDequeue(out var next)) RunBatch.Run(static run => run.Run(), next);
                if (_isShutDown) return;

                // Whoever adds work now wakes the thread, so it looks once more before it sleeps.
                Interlocked.Exchange(ref _sleeps, 1);
                if (_waiting.IsEmpty && !_isShutDown) _awake.WaitOne();
            }
        }
    }
}
