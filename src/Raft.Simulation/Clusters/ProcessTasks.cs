using Akka.Actor;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Runs asynchronous code in a simulated process. Such code may await only tasks of this class. An actor of the process completes
/// them, and their continuations run at once in its step, so they pause and die with the process and never use the thread pool.
/// </summary>
/// <param name="process">The process.</param>
/// <param name="scheduler">Its timers.</param>
internal sealed class ProcessTasks(HostProcess process, IScheduler scheduler)
{
    private readonly IActorRef _runner = process.StartCompanion(Props.Create<Runner>(), "tasks");
    private readonly List<(Func<bool> IsMet, TaskCompletionSource Met)> _waits = [];

    /// <summary>Runs an action in a later step of the process.</summary>
    public void Post(Action action) => _runner.Tell(action, ActorRefs.NoSender);

    /// <summary>Runs an action after a time on the process's clock.</summary>
    public void Post(TimeSpan delay, Action action) => scheduler.ScheduleTellOnce(delay, _runner, action, ActorRefs.NoSender);

    public Task PauseAsync(TimeSpan time)
    {
        var over = new TaskCompletionSource();
        Post(time, over.SetResult);
        return over.Task;
    }

    /// <summary>Waits for a condition that only a step of the process can make true.</summary>
    public Task WhenAsync(Func<bool> isMet)
    {
        var met = new TaskCompletionSource();
        _waits.Add((isMet, met));
        return met.Task;
    }

    /// <summary>The process has made a step.</summary>
    public void Observe()
    {
        for (var i = 0; i < _waits.Count; i++)
        {
            if (!_waits[i].IsMet()) continue;
            Post(_waits[i].Met.SetResult);
            _waits.RemoveAt(i--);
        }
    }

    /// <summary>With the synchronization context of a test framework, continuations would go to the thread pool.</summary>
    public static void RunWithoutContext(Action action)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            action();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private sealed class Runner : UntypedActor
    {
        protected override void OnReceive(object message) => RunWithoutContext((Action)message);
    }
}
