using System.CommandLine;

namespace Raft.Host.Commands.Shared;

/// <summary>Options and arguments that take any text, and can be left out.</summary>
internal static class TextOption
{
    /// <summary>Creates an option with a default. The help calls its value <paramref name="helpName"/>.</summary>
    public static Option<string> Create(string name, string description, string? helpName = null, string fallback = "") =>
        new(name) { Description = description, HelpName = helpName, DefaultValueFactory = _ => fallback };

    /// <summary>Creates an argument that is null if it is left out.</summary>
    public static Argument<string?> Argument(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };
}
