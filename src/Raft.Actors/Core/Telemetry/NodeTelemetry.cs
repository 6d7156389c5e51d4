using System.Diagnostics;
using Akka.Actor;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;

namespace Raft.Actors.Telemetry;

/// <summary>
/// Measures one node; it outlives the node's restarts. The node and its state machine call it from their own actors, one line per
/// event. Time comes from the scheduler, so a simulated node reports virtual time.
/// </summary>
internal sealed class NodeTelemetry : IDisposable
{
    private readonly ITimeProvider _clock;
    private readonly NodeInstruments _instruments;
    private readonly MetricSource _source;
    private readonly NodeCounters _counters;
    private readonly Series _own;
    private TimeSpan? _writeBegan;

    /// <param name="group">The Raft group.</param>
    /// <param name="node">The node.</param>
    /// <param name="clock">The ActorSystem's scheduler.</param>
    /// <param name="process">The metrics of its process; null for none.</param>
    public NodeTelemetry(GroupId group, NodeId node, ITimeProvider clock, ProcessMetrics? process = null)
    {
        (_clock, _own, _source) = (clock, new Series(group.Value, node.Value), new MetricSource(process ?? ProcessMetrics.None));
        _instruments = new NodeInstruments(_source.Process);
        _counters = new NodeCounters(_source, _own);
        Gauges = new NodeGauges(_source, _own);
        Limits = new LimitGauges().Publish(_source, _own);
        Journal = new JournalSpans(this);
    }

    public NodeGauges Gauges { get; }

    public LimitGauges Limits { get; }

    public JournalSpans Journal { get; }

    /// <summary>Starts a span of this node.</summary>
    /// <returns>Null if nothing listens, or the trace is not sampled.</returns>
    public Activity? Span(string name, ActivityKind kind, ActivityContext parent) =>
        Spans.Start(name, kind, parent)?.SetTag(RaftTelemetry.GroupTag, _own.Group).SetTag(RaftTelemetry.NodeTag, _own.Node);

    public TimeSpan CommitBegins() => _clock.HighResMonotonicClock;

    /// <returns>How long the commit took.</returns>
    public TimeSpan Committed(TimeSpan since)
    {
        var duration = _clock.HighResMonotonicClock - since;
        _instruments.CommitDuration.Record(duration.TotalSeconds, _own);
        return duration;
    }

    public TimeSpan? ApplyBegins() => Begin(_instruments.ApplyDuration);

    public void Applied(TimeSpan? since) => End(_instruments.ApplyDuration, since);

    public TimeSpan? RoundTripBegins() => Begin(_instruments.RoundTrip);

    /// <param name="peer">The peer that answered.</param>
    /// <param name="since">When the message was sent.</param>
    /// <param name="kind"><c>entries</c> or <c>heartbeat</c>.</param>
    public void RoundTripEnds(NodeId peer, TimeSpan since, string kind) =>
        _instruments.RoundTrip.Record(SecondsSince(since), Of(peer).With("raft.append.kind", kind));

    public void EntriesSent(NodeId peer, int count)
    {
        if (_instruments.AppendEntries.Enabled) _instruments.AppendEntries.Record(count, Of(peer));
    }

    public void ElectionOver(Election outcome) => _counters.OnElection(outcome);

    public void ReadsAccepted(int count) => _counters.OnReads(count);

    public void ReadsLeased(int count) => _counters.OnLeasedReads(count);

    /// <param name="reason">One of those that <see cref="NodeCounters"/> lists.</param>
    public void Refused(string reason) => _counters.OnRefused(reason);

    /// <param name="renewals">How often the connection to each peer was renewed; called when a reader collects.</param>
    public void ObserveLinks(Func<IEnumerable<KeyValuePair<NodeId, long>>> renewals) => _source.Join(
        _source.Process.Observable(
            "raft.link.renewals",
            "{renewal}",
            "Renewals of a connection to a peer that was open although no message got through.",
            Combined.HighestCounter),
        () => renewals().Select(peer => new Reading(peer.Value, Of(peer.Key))));

    /// <param name="open">The number of open watches; called when a reader collects, like the next one.</param>
    /// <param name="gone">The number of watches that ended because changes were gone.</param>
    public void ObserveWatches(Func<int> open, Func<long> gone)
    {
        _source.Gauge("raft.watches", "{watch}", "Open watches of changes.", () => [new(open(), _own)]);
        _source.Counter(
            "raft.watches.dropped",
            "{watch}",
            "Watches that ended because the node no longer had the next change: they were too slow, or began too early.",
            () => [new(gone(), _own)]);
    }

    /// <summary>Reports what is wrong with the journal, which the groups of a process share.</summary>
    public void ObserveJournal(Func<string?> damage, Func<string?> whyReadOnly)
    {
        Reading[] Is(string? problem) => [new(problem is null ? 0 : 1, _own)];
        _source.Gauge("raft.journal.damaged", null, "1 while the journal is known to be damaged", () => Is(damage()));
        _source.Gauge("raft.journal.read_only", null, "1 while the disk accepts no commands", () => Is(whyReadOnly()));
    }

    public void WriteBegins(IReadOnlyList<RaftEvent> events)
    {
        Journal.WriteBegins();
        _writeBegan = Begin(_instruments.WriteDuration);
        if (!_instruments.WriteEntries.Enabled && !_instruments.WriteSize.Enabled) return;
        var appended = events.OfType<EntriesAppended>().SelectMany(e => e.Entries).ToArray();
        _instruments.WriteEntries.Record(appended.Length, _own);
        _instruments.WriteSize.Record(appended.Sum(e => (long)e.EncodedBytes), _own);
    }

    public void WriteEnds()
    {
        Journal.WriteEnds();
        End(_instruments.WriteDuration, _writeBegan);
    }

    /// <summary>The node stops; it may start again.</summary>
    public void NodeStops()
    {
        Gauges.Node = null;
        Limits.Clear();
        Journal.Stop();
    }

    public TimeSpan? SnapshotBegins() => Begin(_instruments.SnapshotDuration);

    /// <param name="step">The step: <c>take</c>, <c>save</c>, <c>send</c> or <c>restore</c>.</param>
    /// <param name="since">When it began.</param>
    public void SnapshotEnds(string step, TimeSpan? since)
    {
        if (since is { } start)
            _instruments.SnapshotDuration.Record(SecondsSince(start), _own.With("raft.snapshot.step", step));
    }

    public void SnapshotSize(long bytes) => _instruments.SnapshotSize.Record(bytes, _own);

    public void SnapshotFailed() => _counters.OnSnapshotFailed();

    /// <summary>Ends the node's gauges and counters.</summary>
    public void Dispose() => _source.Dispose();

    /// <returns>Null if nothing listens.</returns>
    private TimeSpan? Begin(SharedHistogram<double> duration) => duration.Enabled ? _clock.HighResMonotonicClock : null;

    private void End(SharedHistogram<double> duration, TimeSpan? since)
    {
        if (since is { } start) duration.Record(SecondsSince(start), _own);
    }

    private double SecondsSince(TimeSpan start) => (_clock.HighResMonotonicClock - start).TotalSeconds;

    private Series Of(NodeId peer) => _own.With(RaftTelemetry.PeerTag, peer.Value);
}
