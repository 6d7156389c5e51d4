using System.CommandLine;
using Raft.Host.Commands;

namespace Raft.Releases.Hosts;

/// <summary>A command of <c>raft</c> that ran in this process.</summary>
internal sealed record CommandRun(int ExitCode, string Output, string Error)
{
    public static async Task<CommandRun> OfAsync(params string[] args)
    {
        using StringWriter output = new(), error = new();
        var console = new InvocationConfiguration
        {
            Output = output,
            Error = error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        var code = await RaftCommandLine.RunAsync(RaftCommandLine.Create(), args, console);
        return new CommandRun(code, output.ToString(), error.ToString());
    }
}
