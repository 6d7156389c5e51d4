using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Telemetry;

/// <summary>The limits of a process that belong to none of its nodes, such as those of its HTTP server. Thread-safe.</summary>
internal sealed class ProcessLimits : IExtension
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Series, LimitGauges> _gauges = [];
    private readonly ActorSystem _system;

    private ProcessLimits(ActorSystem system)
    {
        _system = system;
        Clients.Add(HeapBudget.OfProcess, () => HeapBudget.OfProcess.Limits);
    }

    /// <summary>The limits of its clients and its heap. These know no node's name, so the first one reports them.</summary>
    public LimitGauges Clients { get; } = new();

    public static ProcessLimits Of(ActorSystem system) => system.GetOrAdd(own => new ProcessLimits(own));

    /// <summary>Returns the limits that the metrics show under a name, for as long as the process runs.</summary>
    /// <param name="node">The name of the process's nodes; null for a gateway.</param>
    public LimitGauges GaugesOf(NodeId? node)
    {
        var own = new Series(Group: null, node?.Value);
        lock (_lock)
        {
            if (!_gauges.TryGetValue(own, out var gauges))
                _gauges[own] = gauges = new LimitGauges().Publish(new MetricSource(ProcessMetrics.Of(_system)), own);
            if (_gauges.Count == 1) gauges.Add(Clients, () => Clients.All);
            return gauges;
        }
    }

    public IReadOnlyList<LimitUse> NearlyFull()
    {
        lock (_lock) return [.. _gauges.Values.DefaultIfEmpty(Clients).SelectMany(gauges => gauges.NearlyFull())];
    }
}
