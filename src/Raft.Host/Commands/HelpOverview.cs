using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.RegularExpressions;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands;

/// <summary>Commands that <c>raft --help</c> lists under one heading.</summary>
/// <param name="Heading">The heading.</param>
/// <param name="Commands">The commands, each with a summary that fits a terminal of 80 columns.</param>
internal sealed record HelpTopic(string Heading, params IReadOnlyList<(Command Command, string Summary)> Commands);

/// <summary><c>raft --help</c>: one line per command. The help of a command is that of System.CommandLine.</summary>
internal sealed partial class HelpOverview(IReadOnlyList<HelpTopic> topics) : SynchronousCommandLineAction
{
    /// <summary>A command shows its help without its required arguments.</summary>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root) return WriteCommand(parseResult);
        var output = parseResult.InvocationConfiguration.Output;
        var width = root.Subcommands.Max(command => command.Name.Length);
        output.WriteLine(root.Description);
        output.WriteLine();
        output.WriteLine("Usage: raft [COMMAND] [OPTIONS]");
        output.WriteLine();
        foreach (var topic in topics)
        {
            output.WriteLine($"{topic.Heading}:");
            foreach (var (command, summary) in topic.Commands) output.WriteLine($"  {command.Name.PadRight(width)}  {summary}");
        }

        output.WriteLine();
        output.WriteLine("raft COMMAND --help describes a command. raft --version prints the version.");
        return ExitCode.Done;
    }

    /// <summary>Wraps the rows of a table in a description within their second column.</summary>
    internal static string WrapRows(string description, int width) => Row().Replace(description, row =>
    {
        using var lines = new StringWriter();
        Terminal.WriteHanging(lines, row.Groups["label"].Value, row.Groups["text"].Value, width);
        return lines.ToString().TrimEnd();
    });

    /// <summary>System.CommandLine would continue the text of a variable at the left edge.</summary>
    private static int WriteCommand(ParseResult parsed)
    {
        const int Indent = 2;
        var command = parsed.CommandResult.Command;
        var width = Terminal.For(parsed.InvocationConfiguration.Output).Profile.Width;
        command.Description = WrapRows(command.Description ?? "", width - Indent);
        return new HelpAction().Invoke(parsed);
    }

    [GeneratedRegex(@"^(?<label>  \S* {2,})(?<text>[^\r\n]+)", RegexOptions.Multiline)]
    private static partial Regex Row();
}
