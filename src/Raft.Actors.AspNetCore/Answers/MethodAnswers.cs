using System.ComponentModel;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>The methods of replicated actors that have run in the last five minutes.</summary>
internal sealed record MethodsAnswer(
    [property: Description("The largest share of failures first, and then the slowest.")] IReadOnlyList<MethodAnswer> Methods,
    [property: Description("The nodes whose processes have reported their runs.")] IReadOnlyList<string> Processes,
    [property: Description("The groups whose leader is in none of these processes.")] IReadOnlyList<string> SilentGroups)
{
    [Description("The members that have not answered in time, or run an earlier release.")]
    public IReadOnlyList<string> SilentProcesses { get; init; } = [];

    [Description("A sentence for each process whose runs are missing, or whose answer was cut.")]
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public static MethodsAnswer Of(MethodsOverview overview) =>
        new([.. overview.Methods.Select(MethodAnswer.Of)], overview.Processes, overview.SilentGroups)
        {
            SilentProcesses = overview.SilentProcesses,
            Warnings =
            [
                .. overview.SilentProcesses.Select(node => $"{node} did not answer, so its runs are missing."),
                .. overview.OmittedMethods.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one =>
                    $"The answer of {one.Key} was too large, so it lacks the {Readable.Count(one.Value, "method")} with the "
                    + "fewest failures."),
            ],
        };
}

/// <summary>The runs of a method in the last five minutes.</summary>
internal sealed record MethodAnswer(
    string Kind,
    [property: Description("The name of the command or query.")] string Method,
    double PerMinute,
    long Done,
    long Refused,
    [property: Description("Runs that threw another exception, or exceeded their time.")] long Failed,
    [property: Description("Median duration of the handler, without queue and commit.")] double MedianMs,
    [property: Description("99th percentile of that duration.")] double Percentile99Ms,
    [property: Description("The start of the newest failure's exception; null without failures.")] string? LastError,
    [property: Description("The name of the actor that had this failure.")] string? LastFailed)
{
    public static MethodAnswer Of(MethodOverview method) => new(
        method.Kind,
        method.Method,
        Math.Round(method.PerMinute, 1),
        method.Done,
        method.Refused,
        method.Failed,
        method.Median.TotalMilliseconds,
        method.Percentile99.TotalMilliseconds,
        method.LastError,
        method.LastFailed);
}
