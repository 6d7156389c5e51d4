using System.CommandLine;
using Raft.Host.Commands;

namespace Raft.Releases.Hosts;

/// <summary>A command of <c>raft</c> that ran in this process.</summary>
internal sealed record CommandRun(int ExitCode, string Output, string Error)
{
    public static Task<CommandRun> OfAsync(params string[] args) => OfAsync(RaftCommandLine.Create(), args);

    public static async Task<CommandRun> OfAsync(RootCommand root, string[] args)
    {
        using StringWriter output = new(), error = new();
        var code = await RaftCommandLine.RunAsync(root, args, Console(output, error));
        return new CommandRun(code, output.ToString(), error.ToString());
    }

    /// <summary>Runs a command that has no end, and interrupts it after its first line.</summary>
    public static async Task<CommandRun> InterruptedAsync(params string[] args)
    {
        using var interrupt = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using StringWriter output = new InterruptingWriter(interrupt), error = new();
        var code = await RaftCommandLine.Create().Parse(args).InvokeAsync(Console(output, error), interrupt.Token);
        return new CommandRun(code, output.ToString().Split('\n')[0], error.ToString());
    }

    private static InvocationConfiguration Console(TextWriter output, TextWriter error) =>
        new() { Output = output, Error = error, EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };

    private sealed class InterruptingWriter(CancellationTokenSource interrupt) : StringWriter
    {
        public override Task FlushAsync(CancellationToken cancellationToken) => interrupt.CancelAsync();
    }
}
