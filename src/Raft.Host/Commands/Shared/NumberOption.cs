using System.CommandLine;
using Raft.Actors.AspNetCore.Api;

namespace Raft.Host.Commands.Shared;

/// <summary>An option that accepts a whole number within bounds.</summary>
internal static class NumberOption
{
    public static Option<int> Create(string name, string description, int standard, int min, int max) =>
        new Option<int>(name) { Description = $"{description} From {min} to {max}.", DefaultValueFactory = _ => standard }
            .Refusing(text => int.TryParse(text, out var n) && n >= min && n <= max
                ? null
                : $"{name} must be a whole number from {min} to {max}.");

    /// <summary>Creates the option <c>--limit</c> of a listing.</summary>
    public static Option<int> Limit(string items, int max = ApiLimits.MaxKeyPage, int standard = ApiLimits.DefaultPage) =>
        Create("--limit", $"Maximum number of {items} to show.", standard, min: 1, max);

    /// <summary>Creates an option for a log index or a revision. Its value is positive, or null if it is not given.</summary>
    public static Option<long?> Position(string name, string description) =>
        new Option<long?>(name) { Description = description, HelpName = "N" }
            .Refusing(text => long.TryParse(text, out var n) && n > 0 ? null : $"{name} must be a positive whole number.");
}
