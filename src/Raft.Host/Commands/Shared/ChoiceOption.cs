using System.CommandLine;

namespace Raft.Host.Commands.Shared;

/// <summary>An option that accepts one word of a fixed list.</summary>
internal static class ChoiceOption
{
    /// <summary>Creates the option. The first word is the default.</summary>
    public static Option<string> Create(string name, string description, params string[] words)
    {
        var option = new Option<string>(name)
        {
            Description = description,
            HelpName = string.Join('|', words),
            DefaultValueFactory = _ => words[0],
        };
        option.CompletionSources.Add(words);
        return option.Refusing(text =>
            words.Contains(text) ? null : $"{name} is '{text}'; it must be {string.Join(", ", words[..^1])} or {words[^1]}.");
    }
}
