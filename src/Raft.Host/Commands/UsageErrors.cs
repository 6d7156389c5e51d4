using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Raft.Actors.Configuration;

namespace Raft.Host.Commands;

/// <summary>Says what is wrong with a command line, and what its author may have meant.</summary>
internal static partial class UsageErrors
{
    /// <summary>Two letters in the wrong order count as two.</summary>
    private const int MaxTypos = 2;

    /// <summary>Returns the lines to print; none if the command can run.</summary>
    public static IReadOnlyList<string> Of(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        if (parsed.Action is HelpOverview && command is not RootCommand) return [];
        if (InvalidText(parsed) is { } text)
            return [$"'{text}' is not valid UTF-8; only a value from --file or standard input may be binary."];
        if (parsed.UnmatchedTokens is [var first, ..]) command = CommandBefore(parsed, first);

        // An unknown word causes further errors, which would only distract.
        string[] errors = OptionInArguments(parsed) is { } option
            ? [UnknownOption(command, option), "If it is an argument, write -- before it."]
            : parsed.UnmatchedTokens is [var word, ..]
                ? [Unknown(command, word)]
                : [.. parsed.Errors.Select(error => Explain(command, error))];
        return errors.Length == 0 ? [] : [.. errors, $"Run {NameOf(command)} --help for usage."];
    }

    /// <summary>.NET has replaced the bytes that are not UTF-8, so two different keys would become one.</summary>
    private static string? InvalidText(ParseResult parsed) =>
        parsed.Tokens.FirstOrDefault(token => token.Value.Contains('\uFFFD', StringComparison.Ordinal))?.Value;

    /// <summary>The parser continues after a word that it does not know, so further commands may follow that word.</summary>
    private static Command CommandBefore(ParseResult parsed, string word)
    {
        var depth = parsed.Tokens.TakeWhile(token => token.Type == TokenType.Command || token.Value != word)
            .Count(token => token.Type == TokenType.Command);
        return PathOf(parsed.CommandResult.Command).Take(depth + 1).Last();
    }

    /// <summary>The parser takes an unknown option for an argument: <c>kv put KEY --if-absnt</c> would set the key.</summary>
    private static string? OptionInArguments(ParseResult parsed)
    {
        var arguments = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens).ToArray();
        return parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
            .FirstOrDefault(token => arguments.Contains(token) && LongOption().IsMatch(token.Value))?.Value;
    }

    private static string Explain(Command command, ParseError error) => error.SymbolResult switch
    {
        CommandResult when command.Action is null =>
            $"{NameOf(command)} needs a command: {string.Join(", ", CommandsOf(command).Select(c => c.Name))}.",
        ArgumentResult { Parent: CommandResult, Tokens.Count: 0, Argument.Arity.MinimumNumberOfValues: > 0 } missing =>
            $"{NameOf(command)} needs the argument {missing.Argument.Name}.",
        _ => error.Message,
    };

    private static string Unknown(Command command, string word)
    {
        if (word.StartsWith('-')) return UnknownOption(command, word);
        if (command.Subcommands.Count == 0) return $"'{word}' is an unexpected argument for {NameOf(command)}.";
        var below = CommandsOf(command).Where(c => CommandsOf(c).Any(sub => sub.Name == word)).Select(c => $"{c.Name} {word}");
        var guess = Guess(below) ?? Guess(Nearest(word, CommandsOf(command).Select(c => c.Name)));
        return $"{NameOf(command)} has no command '{word}'.{guess}";
    }

    private static string UnknownOption(Command command, string word)
    {
        var name = word.Split('=')[0];
        var options = command.Options.Concat(PathOf(command).SelectMany(c => c.Options).Where(option => option.Recursive));
        var guess = Guess(Nearest(name, options.Where(option => !option.Hidden).Select(option => option.Name).Distinct()));
        var otherwise = command.Action is null ? " Name the command first, then its options." : "";
        return $"{NameOf(command)} has no option '{name}'.{guess ?? otherwise}";
    }

    /// <summary>Returns the names that begin with a word, or else those with the fewest typos.</summary>
    private static IEnumerable<string> Nearest(string word, IEnumerable<string> names)
    {
        var typed = word.TrimStart('-').ToLowerInvariant();
        int Typos(string name) => name.StartsWith(typed, StringComparison.Ordinal) ? 0 : Spelling.Distance(typed, name);
        return names.GroupBy(name => Typos(name.TrimStart('-')))
            .Where(near => near.Key <= MaxTypos && near.Key < typed.Length)
            .OrderBy(near => near.Key).Take(1).SelectMany(near => near);
    }

    private static string? Guess(IEnumerable<string> names) =>
        string.Join(" or ", names) is { Length: > 0 } meant ? $" Did you mean {meant}?" : null;

    private static IEnumerable<Command> CommandsOf(Command command) => command.Subcommands.Where(c => !c.Hidden);

    private static string NameOf(Command command) =>
        string.Join(' ', PathOf(command).Select(c => c is RootCommand ? "raft" : c.Name));

    private static IEnumerable<Command> PathOf(Command command) =>
        command.Parents.OfType<Command>().SelectMany(PathOf).Append(command);

    [GeneratedRegex(@"\A--[a-z][a-z-]*(?:=|\z)")]
    private static partial Regex LongOption();
}
