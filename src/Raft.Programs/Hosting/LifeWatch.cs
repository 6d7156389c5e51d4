using Raft.Actors.Remote.Joining;
using Raft.Programs.Configuration;

namespace Raft.Programs.Hosting;

/// <summary>
/// Ends a process that is dead although it still runs, so that a supervisor, such as a container's restart policy, restarts it.
/// Nothing would replace a dead process that keeps running.
/// </summary>
internal static class LifeWatch
{
    /// <summary>The interval between two checks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Fails after two bad checks in a row. One is not enough: a stopping ActorSystem has stopped parts.</summary>
    /// <param name="whyDead">Returns why the process is dead; null if it is not.</param>
    /// <param name="interval">The interval between two checks.</param>
    /// <param name="cancellationToken">Cancels the watch: an ActorSystem that stops on purpose is not dead.</param>
    public static async Task<Ending> RunAsync(
        Func<CancellationToken, Task<string?>> whyDead, TimeSpan interval, CancellationToken cancellationToken)
    {
        var before = false;
        while (true)
        {
            await Task.Delay(interval, cancellationToken).ConfigureAwait(false);
            var why = await whyDead(cancellationToken).ConfigureAwait(false);
            if (why is not null && before) throw new ProcessEndException($"{why} Exiting so that the process is restarted.");
            before = why is not null;
        }
    }
}
