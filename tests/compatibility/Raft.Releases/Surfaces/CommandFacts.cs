using System.CommandLine;
using Raft.Host.Commands;

namespace Raft.Releases.Surfaces;

/// <summary>The commands of <c>raft</c>, with their arguments and flags.</summary>
internal static class CommandFacts
{
    public static IEnumerable<string> All => Commands.SelectMany(found => Of(found.Line, found.Command, found.Options));

    /// <summary>The commands that have <c>--json</c>, such as "raft kv get".</summary>
    public static IEnumerable<string> WithJson =>
        from found in Commands
        where found.Command.Action is not null && found.Options.Any(option => option.Name == "--json")
        select found.Line;

    private static IEnumerable<(string Line, Command Command, Option[] Options)> Commands =>
        Below("raft", RaftCommandLine.Create(), []);

    private static IEnumerable<(string, Command, Option[])> Below(string line, Command command, Option[] inherited)
    {
        Option[] options = [.. inherited, .. command.Options];
        return command.Subcommands
            .SelectMany(sub => sub.Aliases.Prepend(sub.Name).SelectMany(
                name => Below($"{line} {name}", sub, [.. options.Where(option => option.Recursive)])))
            .Prepend((line, command, options));
    }

    private static IEnumerable<string> Of(string line, Command command, Option[] options)
    {
        yield return line;
        if (command.Action is null) yield return $"{line} requires a subcommand";
        foreach (var (index, argument) in command.Arguments.Index())
        {
            var name = $"argument {index + 1}";
            foreach (var fact in Values($"{line} {name}", argument.Arity, argument.HelpName)) yield return fact;
            if (argument is { Arity.MinimumNumberOfValues: > 0, HasDefaultValue: false }) yield return $"{line} requires {name}";
        }

        foreach (var option in options)
        {
            if (option.Required) yield return $"{line} requires {option.Name}";
            foreach (var flag in option.Aliases.Prepend(option.Name).Select(name => $"{line} {name}"))
            {
                foreach (var fact in Values(flag, option.Arity, option.HelpName)) yield return fact;
                if (option.Arity.MinimumNumberOfValues > 0) yield return $"{flag} requires a value";
            }
        }
    }

    private static IEnumerable<string> Values(string at, ArgumentArity arity, string? placeholder)
    {
        yield return at;
        if (arity.MaximumNumberOfValues > 1) yield return $"{at} may be several";
        if (placeholder?.Split('|') is not { Length: > 1 } words) yield break;
        foreach (var word in words) yield return $"{at} may be {word}";
    }
}
