using System.CommandLine;
using System.Text;
using Raft.Host.Client;
using Raft.Host.Commands;
using Raft.Host.Commands.Using;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary>Runs commands in this process and captures their output.</summary>
internal static class CommandLine
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Runs a command that must end with an exit code.</summary>
    /// <returns>Standard output and standard error.</returns>
    public static async Task<string> ExpectAsync(int exitCode, string[] args, Dictionary<string, string>? variables = null)
    {
        using var deadline = new CancellationTokenSource(Patience);
        var run = await RunAsync([], args, isTerminal: false, variables ?? [], deadline.Token);
        return run.EndedWith(exitCode).Output + run.Error;
    }

    /// <summary>Runs a command against a node; it must succeed.</summary>
    public static async Task<CommandRun> DoAsync(TestNode node, params string[] args) =>
        (await RunAsync(node, args)).EndedWith(ExitCode.Done);

    /// <summary>Waits until a node that starts, or a cluster that elects, does a command that may be repeated.</summary>
    /// <returns>Standard output.</returns>
    public static async Task<string> WhenServedAsync(params string[] args)
    {
        var run = await Eventually.GetAsync(
            () => RunAsync([], args),
            run => run.ExitCode is not (ExitCode.NotReachable or ExitCode.NotNow or ExitCode.OutcomeUnknown));
        return run.EndedWith(ExitCode.Done).Output;
    }

    /// <summary>Runs a command against a node.</summary>
    public static Task<CommandRun> RunAsync(TestNode node, params string[] args) =>
        RunAsync([], [.. args, "--node", node.Url.ToString()]);

    /// <summary>Runs a command against a node, with standard input.</summary>
    public static Task<CommandRun> RunAsync(TestNode node, byte[] input, params string[] args) =>
        RunAsync(input, [.. args, "--node", node.Url.ToString()]);

    /// <summary>Runs a command unchanged.</summary>
    public static Task<CommandRun> RunAsync(byte[] input, string[] args, bool isTerminal = false) =>
        RunAsync(input, args, isTerminal, [], CancellationToken.None);

    /// <summary>Runs a command with the variables of a node, until it ends or is stopped like by a signal.</summary>
    public static async Task<CommandRun> RunAsync(
        byte[] input, string[] args, bool isTerminal, Dictionary<string, string> variables, CancellationToken stop)
    {
        using var raw = new MemoryStream();
        var root = RaftCommandLine.Create(
            KeyValueCommands.Create(() => new MemoryStream(input), () => raw, isTerminal),
            RaftProcess.VariablesOf(args, variables).GetValueOrDefault,
            () => new MemoryStream(input),
            () => raw);
        using var output = new StringWriter();
        using var error = new StringWriter();
        var console = new InvocationConfiguration
        {
            Output = output,
            Error = error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        var code = await RaftCommandLine.RunAsync(root, args, console, stop);
        return new CommandRun(code, output.ToString() + Encoding.UTF8.GetString(raw.ToArray()), error.ToString());
    }
}

/// <param name="ExitCode">The exit code of the command.</param>
/// <param name="Output">Standard output.</param>
/// <param name="Error">Standard error.</param>
internal sealed record CommandRun(int ExitCode, string Output, string Error)
{
    public string[] Lines => Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Asserts the exit code, so that nobody takes an error message for a result.</summary>
    public CommandRun EndedWith(int exitCode)
    {
        Assert.True(ExitCode == exitCode, $"Exit code {ExitCode} instead of {exitCode}:\n{Output}{Error}");
        return this;
    }
}
