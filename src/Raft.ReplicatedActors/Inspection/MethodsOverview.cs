using System.Collections.ObjectModel;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>The methods of actors that have run in the last five minutes.</summary>
/// <param name="Methods">Those with the largest share of failures first, and then the slowest.</param>
/// <param name="Processes">The nodes whose processes have reported their runs.</param>
/// <param name="SilentGroups">The groups whose leader is in none of these processes, so that its runs are missing.</param>
public sealed record MethodsOverview(
    IReadOnlyList<MethodOverview> Methods, IReadOnlyList<string> Processes, IReadOnlyList<string> SilentGroups)
{
    /// <summary>The members whose runs are missing, because they have not answered in time or run an earlier release.</summary>
    public IReadOnlyList<string> SilentProcesses { get; init; } = [];

    /// <summary>For each node whose answer was cut at 96 KiB: how many methods it lacks. These have failed least.</summary>
    public IReadOnlyDictionary<string, int> OmittedMethods { get; init; } = ReadOnlyDictionary<string, int>.Empty;
}

/// <summary>The runs of a method in the last five minutes, also those for messages, reminders and timers.</summary>
/// <param name="Kind">The actors' kind.</param>
/// <param name="Method">The name of the command or query.</param>
/// <param name="PerMinute">The rate of the runs.</param>
/// <param name="Done">The runs with a result.</param>
/// <param name="Refused">The runs that refused.</param>
/// <param name="Failed">The runs that threw another exception, or exceeded their time.</param>
/// <param name="Median">The median duration of the handler, without queue and commit; rounded up by at most an eighth.</param>
/// <param name="Percentile99">The 99th percentile of these durations.</param>
public sealed record MethodOverview(
    string Kind, string Method, double PerMinute, long Done, long Refused, long Failed, TimeSpan Median, TimeSpan Percentile99)
{
    /// <summary>The start of the newest failure's exception; null if no run has failed.</summary>
    public string? LastError { get; init; }

    /// <summary>The name of the actor that had this failure.</summary>
    public string? LastFailed { get; init; }

    internal static MethodOverview Of(MethodCalls[] processes)
    {
        var calls = CallStatistics.Of([.. processes.Select(one => one.Calls)]);
        var last = processes.Where(one => one.LastFailed.Length > 0).MinBy(one => one.LastErrorAge);
        return new MethodOverview(
            processes[0].Kind,
            processes[0].Method,
            processes.Sum(one => one.PerMinute),
            calls.Done,
            calls.Refused,
            calls.Failed,
            calls.Median.GetValueOrDefault(),
            calls.Percentile99.GetValueOrDefault())
        {
            LastError = last?.LastError,
            LastFailed = last?.LastFailed,
        };
    }
}
