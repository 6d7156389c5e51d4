using Raft.Actors.Quorums;

namespace Raft.Actors.Telemetry;

/// <summary>A node's counters, all of which begin at zero. Thread-safe.</summary>
internal sealed class NodeCounters
{
    private static readonly string[] Outcomes = [.. Enum.GetNames<Election>().Select(name => name.ToLowerInvariant())];
    private static readonly string[] Reasons = ["overloaded", "invalid", "read-only", "no-space", "version", "diverged"];

    private readonly long[] _elections = new long[Outcomes.Length];
    private readonly long[] _refusals = new long[Reasons.Length];
    private long _reads;
    private long _leasedReads;
    private long _snapshotFailures;

    /// <param name="source">The node's part of the metrics.</param>
    /// <param name="own">Labels of every measurement.</param>
    public NodeCounters(MetricSource source, Series own)
    {
        IEnumerable<Reading> By(string label, string[] values, long[] counts) =>
            values.Select((value, i) => new Reading(Volatile.Read(ref counts[i]), own.With(label, value)));
        source.Counter(
            "raft.elections",
            "{election}",
            "Elections in which the node was a candidate, by outcome.",
            () => By("raft.outcome", Outcomes, _elections));
        source.Counter(
            "raft.proposals.refused",
            "{proposal}",
            "Commands that the leader refused, by reason.",
            () => By("raft.reason", Reasons, _refusals));
        source.Counter(
            "raft.reads",
            "{read}",
            "Queries that were sent to the node's state machine.",
            () => [new(Volatile.Read(ref _reads), own)]);
        source.Counter(
            "raft.reads.leased",
            "{read}",
            "Queries that a lease has confirmed, without a message.",
            () => [new(Volatile.Read(ref _leasedReads), own)]);
        source.Counter(
            "raft.snapshot.failures",
            "{snapshot}",
            "Snapshots that the state machine failed to write.",
            () => [new(Volatile.Read(ref _snapshotFailures), own)]);
    }

    public void OnElection(Election outcome) => Interlocked.Increment(ref _elections[(int)outcome]);

    public void OnRefused(string reason) => Interlocked.Increment(ref _refusals[Array.IndexOf(Reasons, reason)]);

    public void OnReads(int count) => Interlocked.Add(ref _reads, count);

    public void OnLeasedReads(int count) => Interlocked.Add(ref _leasedReads, count);

    public void OnSnapshotFailed() => Interlocked.Increment(ref _snapshotFailures);
}
