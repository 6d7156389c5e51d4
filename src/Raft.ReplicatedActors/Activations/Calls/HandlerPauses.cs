using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>Lets a handler wait for the library, so that its runner knows that it is not at work.</summary>
internal static class HandlerPauses
{
    public static async Task PauseUntilAsync(this HandlerJob job, Task over)
    {
        var endPause = job.Host.Runner.BeginPause();
        try
        {
            await over.ConfigureAwait(true);
        }
        finally
        {
            endPause();
        }
    }

    public static async Task PauseAsync(this HandlerJob job, TimeSpan time, CancellationToken stop)
    {
        var (over, turns, runner) = (new TaskCompletionSource(), job.Scheduler.Turns, job.Host.Runner);
        var endPause = runner.BeginPause();
        turns.Post(() => turns.Schedule(time, () => runner.Resume(() => over.TrySetResult())));
        try
        {
            using (stop.Register(() => over.TrySetCanceled(stop))) await over.Task.ConfigureAwait(true);
        }
        finally
        {
            endPause();
        }
    }
}
