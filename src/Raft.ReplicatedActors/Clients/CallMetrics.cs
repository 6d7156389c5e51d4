using System.Runtime.CompilerServices;
using Raft.Actors.Telemetry;

namespace Raft.ReplicatedActors.Clients;

/// <summary>The instruments of the calls of a process. Thread-safe.</summary>
internal sealed class CallMetrics : IDisposable
{
    private readonly MetricSource _source;
    private readonly SharedHistogram<double> _duration;
    private readonly Dictionary<string, StrongBox<long>> _failures;
    private readonly string _node;

    /// <param name="process">The metrics of the process.</param>
    /// <param name="kinds">The names of the kinds and stateless workers that it can call.</param>
    /// <param name="node">The name of its node.</param>
    public CallMetrics(ProcessMetrics process, IEnumerable<string> kinds, string node)
    {
        (_source, _node) = (new MetricSource(process), node);
        _failures = kinds.Distinct().ToDictionary(kind => kind, _ => new StrongBox<long>());
        _duration = process.Histogram(
            "raft.actor.call.duration",
            "s",
            "From the call of an actor to its result, in the process of the caller.",
            NodeInstruments.Durations);

        // A histogram has no series before its first value, so its rate misses the first failure.
        _source.Counter(
            "raft.actor.call.failures",
            "{call}",
            "Calls of actors that failed, in the process of the caller.",
            () => _failures.Select(one => new Reading(Volatile.Read(ref one.Value.Value), Of(group: null, one.Key))));
    }

    public void Record(StartedCall call, IReadOnlyList<string> groups, CallOutcome outcome, TimeSpan duration)
    {
        if (outcome == CallOutcome.Failed) Interlocked.Increment(ref _failures[call.Name].Value);
        if (!_duration.Enabled) return;
        _duration.Record(
            duration.TotalSeconds,
            Of(call.Kind is null ? null : groups.NameOf(call.Group), call.Name)
                .With("raft.actor.request", call.IsCommand ? "command" : "query")
                .With("raft.outcome", NameOf(outcome)));
    }

    public void Dispose() => _source.Dispose();

    private Series Of(string? group, string kind) => new Series(group, _node).With(CallLabels.KindTag, kind);

    private static string NameOf(CallOutcome outcome) => outcome switch
    {
        CallOutcome.Done => "done",
        CallOutcome.Refused => "refused",
        CallOutcome.Failed => "failed",
        _ => "unanswered",
    };
}
