using System.Diagnostics.Metrics;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Telemetry;

/// <summary>The limits of a process that belong to none of its nodes, such as those of its HTTP server. Thread-safe.</summary>
internal sealed class ProcessLimits : IExtension
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Meter, LimitGauges> _gauges = [];

    /// <summary>The limits of its clients and its heap. These have no Meter, so the first one reports them.</summary>
    public LimitGauges Clients { get; } = new(meter: null);

    private ProcessLimits() => Clients.Add(HeapBudget.OfProcess, () => HeapBudget.OfProcess.Limits);

    public static ProcessLimits Of(ActorSystem system) => system.GetOrAdd(_ => new ProcessLimits());

    /// <summary>Returns the limits that a Meter reports.</summary>
    /// <param name="meter">The Meter.</param>
    /// <param name="node">The name of the process's nodes; null for a gateway.</param>
    public LimitGauges GaugesOf(Meter meter, NodeId? node)
    {
        KeyValuePair<string, object?>[] tags = node is { } id ? [new(RaftTelemetry.NodeTag, id.Value)] : [];
        lock (_lock)
        {
            if (!_gauges.TryGetValue(meter, out var gauges)) _gauges[meter] = gauges = new LimitGauges(meter, tags);
            if (_gauges.Count == 1) gauges.Add(Clients, () => Clients.All);
            return gauges;
        }
    }

    public IReadOnlyList<LimitUse> NearlyFull()
    {
        lock (_lock) return [.. _gauges.Values.DefaultIfEmpty(Clients).SelectMany(gauges => gauges.NearlyFull())];
    }
}
