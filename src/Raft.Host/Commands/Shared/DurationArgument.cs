using System.CommandLine;
using System.CommandLine.Parsing;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;

namespace Raft.Host.Commands.Shared;

/// <summary>Reads the durations of leases and locks. A bare number means seconds, as for etcdctl and sleep.</summary>
internal static class DurationArgument
{
    /// <summary>The rule, for help texts.</summary>
    public const string Rule = "such as 15s or 2m; a bare number means seconds";

    /// <summary>Creates the option <c>--ttl</c>.</summary>
    public static Option<TimeSpan?> TimeToLive(string description) =>
        new("--ttl") { Description = description, HelpName = "DURATION", CustomParser = ParseTimeToLive };

    /// <summary>Creates the option <c>--timeout</c>.</summary>
    public static Option<TimeSpan?> Timeout(string description) => new("--timeout")
    {
        Description = description,
        HelpName = "DURATION",
        CustomParser = result => Parse(result, TimeSpan.Zero, "0s"),
    };

    public static TimeSpan? ParseTimeToLive(ArgumentResult result) => Parse(result, LeaseClient.MinTimeToLive, "100ms");

    private static TimeSpan? Parse(ArgumentResult result, TimeSpan min, string minText)
    {
        var text = result.Tokens[0].Value;
        if (DurationText.WithBareSeconds(text) is { } time && time >= min && time <= LeaseClient.MaxTimeToLive) return time;
        var name = result.Parent is OptionResult option ? option.Option.Name : result.Argument.Name;
        result.AddError($"{name} is '{text}'; it must be a duration from {minText} to 3650d, such as 15s.");
        return null;
    }
}
