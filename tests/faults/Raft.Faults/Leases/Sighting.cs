using System.Diagnostics;
using System.Globalization;

namespace Raft.Faults.Leases;

/// <summary>What a process has reported. All processes of a machine read the same monotonic clock.</summary>
/// <param name="At">The timestamp.</param>
/// <param name="What">One of the constants.</param>
/// <param name="Detail">The actor's name, or the members.</param>
internal sealed record Sighting(long At, string What, string Detail)
{
    public const string Mark = "@@";
    public const string Started = "started";
    public const string Stopped = "stopped";
    public const string Members = "members";
    public const string Ready = "ready";

    /// <summary>Reads the reports among the whole lines that a process has printed.</summary>
    public static IEnumerable<Sighting> In(string output) =>
        from line in output.Split('\n')
        where line.StartsWith(Mark, StringComparison.Ordinal)
        let words = line.Split(' ')
        select new Sighting(long.Parse(words[1], CultureInfo.InvariantCulture), words[2], words.ElementAtOrDefault(3) ?? "");
}

/// <summary>The time for which a singleton or the entity of a shard ran in a process.</summary>
/// <param name="Actor">Its name.</param>
/// <param name="Node">The process.</param>
/// <param name="From">The timestamp of its start.</param>
/// <param name="To">That of its stop; <see cref="long.MaxValue"/> while it runs.</param>
internal sealed record Lifetime(string Actor, int Node, long From, long To)
{
    /// <param name="node">The process.</param>
    /// <param name="sightings">Its reports.</param>
    /// <param name="end">When it was seen to have ended, with whatever it ran.</param>
    public static IEnumerable<Lifetime> Of(int node, IReadOnlyList<Sighting> sightings, long end) =>
        from start in sightings
        where start.What == Sighting.Started
        let stop = sightings.FirstOrDefault(s => s.What == Sighting.Stopped && s.Detail == start.Detail && s.At >= start.At)
        select new Lifetime(start.Detail, node, start.At, stop?.At ?? end);

    /// <summary>Returns the names of the actors that ran twice at once.</summary>
    public static IReadOnlyList<string> RanTwice(IEnumerable<Lifetime> all) =>
        [.. Successions(all).Where(pair => pair.Next.From < pair.Last.To).Select(pair => pair.Last.Actor).Distinct()];

    /// <summary>Returns, for each move to another process, the time for which the actor did not run.</summary>
    public static IReadOnlyList<TimeSpan> Gaps(IEnumerable<Lifetime> all) =>
    [
        .. Successions(all).Where(pair => pair.Last.Node != pair.Next.Node && pair.Last.To <= pair.Next.From)
            .Select(pair => Stopwatch.GetElapsedTime(pair.Last.To, pair.Next.From)),
    ];

    private static IEnumerable<(Lifetime Last, Lifetime Next)> Successions(IEnumerable<Lifetime> all) =>
        all.OrderBy(lifetime => lifetime.From).GroupBy(lifetime => lifetime.Actor).SelectMany(actor => actor.Zip(actor.Skip(1)));
}
