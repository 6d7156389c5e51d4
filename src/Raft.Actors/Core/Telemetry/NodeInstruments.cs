using System.Diagnostics.Metrics;

namespace Raft.Actors.Telemetry;

/// <summary>
/// The histograms in which a node records; <see cref="NodeGauges"/> and <see cref="NodeCounters"/> have the other instruments.
/// Names and units follow OpenTelemetry's conventions: seconds, bytes, and counted things in braces.
/// </summary>
/// <param name="process">The metrics of its process.</param>
internal sealed class NodeInstruments(ProcessMetrics process)
{
    /// <summary>The buckets of all durations.</summary>
    public static readonly InstrumentAdvice<double> Durations = new()
    {
        HistogramBucketBoundaries =
            [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private static readonly InstrumentAdvice<long> Counts = new()
    {
        HistogramBucketBoundaries = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000],
    };

    private static readonly InstrumentAdvice<long> Sizes = new()
    {
        HistogramBucketBoundaries = [64, 256, 1 << 10, 1 << 12, 1 << 14, 1 << 16, 1 << 18, 1 << 20, 1 << 22, 1 << 24],
    };

    public SharedHistogram<double> CommitDuration { get; } =
        Duration(process, "raft.commit.duration", "From accepting a command to its commit, on the leader.");

    public SharedHistogram<double> ApplyDuration { get; } =
        Duration(process, "raft.apply.duration", "From the commit of a batch of entries until the state machine has applied it.");

    public SharedHistogram<double> WriteDuration { get; } =
        Duration(process, "raft.journal.write.duration", "Duration of a write to the journal.");

    public SharedHistogram<long> WriteEntries { get; } =
        process.Histogram("raft.journal.write.entries", "{entry}", "Log entries in a write to the journal.", Counts);

    public SharedHistogram<long> WriteSize { get; } =
        process.Histogram("raft.journal.write.size", "By", "Encoded size of log entries in a journal write.", Sizes);

    public SharedHistogram<double> RoundTrip { get; } = Duration(
        process, "raft.append.round_trip", "From sending AppendEntries to the follower's answer; its entries are on disk then.");

    public SharedHistogram<long> AppendEntries { get; } =
        process.Histogram("raft.append.entries", "{entry}", "Log entries in a non-empty AppendEntries.", Counts);

    public SharedHistogram<double> SnapshotDuration { get; } =
        Duration(process, "raft.snapshot.duration", "Duration of a step of handling a snapshot, by step.");

    public SharedHistogram<long> SnapshotSize { get; } =
        process.Histogram("raft.snapshot.size", "By", "Size of a snapshot that was taken or installed.", Sizes);

    private static SharedHistogram<double> Duration(ProcessMetrics process, string name, string description) =>
        process.Histogram(name, "s", description, Durations);
}
