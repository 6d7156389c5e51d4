using System.Diagnostics;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;

namespace Raft.Benchmarks.Processes;

/// <summary>Waits for the automatic backups of a service in this process. <see cref="WorkerProcess"/> limits the time.</summary>
internal static class BackupWait
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMinutes(1), Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns when all that was written before the call can be restored.</summary>
    public static async Task UntilRestorableAsync(IServiceProvider services)
    {
        var group = RaftGroups.Get(services.GetRequiredService<ActorSystem>()).GetGroup("actors-0");
        var since = Stopwatch.StartNew();
        while ((await group.GetStatusAsync(StatusTimeout)).Backup is not { Oldest: not null } known || known.Age > since.Elapsed)
            await Task.Delay(Pause);
    }
}
