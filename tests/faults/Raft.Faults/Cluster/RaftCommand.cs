using System.CommandLine;
using System.Diagnostics;
using Raft.Host.Client;
using Raft.Host.Commands;

namespace Raft.Faults.Cluster;

/// <summary>Runs commands of <c>raft</c> in this process, because another process would take time from the nodes.</summary>
internal static class RaftCommand
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Runs a command until it ends. While there is no leader, repeats it, as an operator would.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    public static async Task RunAsync(IReadOnlyList<string> args, CancellationToken cancellationToken)
    {
        var begun = Stopwatch.GetTimestamp();
        while (true)
        {
            var output = new StringWriter();
            var configuration = new InvocationConfiguration { Output = output, Error = output };
            var exitCode = await RaftCommandLine.Create().Parse(args).InvokeAsync(configuration, cancellationToken);
            if (exitCode == ExitCode.Done) return;
            if (exitCode != ExitCode.NotNow || Stopwatch.GetElapsedTime(begun) > Patience)
                throw new InvalidOperationException($"raft {string.Join(' ', args)} failed: {output}");
            await Task.Delay(Pause, cancellationToken);
        }
    }
}
