using System.CommandLine;
using Raft.Host.Client;
using Raft.Host.Commands;
using Raft.Host.Hosting;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;

return await RaftProgram.RunAsync(args);

/// <summary>Entry point of the <c>raft</c> program: parses the command line and runs the command.</summary>
internal static class RaftProgram
{
    private static readonly TimeSpan TerminationTimeout = TimeSpan.FromSeconds(9.5);

    /// <returns>The exit code, one of <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        if (Variables.NotUtf8().Intersect(KnownVariables.All).FirstOrDefault() is { } name)
        {
            await Console.Error.WriteLineAsync($"raft: {name} is not valid UTF-8, so raft can't use it as it is.");
            return ExitCode.BadUsage;
        }

        MemoryEnd.Watch();
        try
        {
            return await RaftCommandLine.RunAsync(
                RaftCommandLine.Create(),
                args.Length == 0 ? ["dev"] : args,
                new InvocationConfiguration
                {
                    EnableDefaultExceptionHandler = false,
                    ProcessTerminationTimeout = TerminationTimeout,
                });
        }
        finally
        {
            ProgramLog.Close();
        }
    }
}
