using System.Collections.Concurrent;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Asks the processes for their reports. It waits for a silent one only once, or each step of each repair would take a timeout.
/// It keeps probing that process, and waits for it again once it has answered.
/// </summary>
/// <param name="ask">Asks a process; the answer is null if none came in time.</param>
internal sealed class ReportCollector(Func<NodeId, Task<ProcessReport?>> ask)
{
    private readonly ConcurrentDictionary<NodeId, Task<ProcessReport?>> _probes = new();

    /// <summary>Returns reports that were written after the call; null for each silent process.</summary>
    public Task<ProcessReport?[]> CollectAsync(IReadOnlyList<NodeId> nodes)
    {
        foreach (var forgotten in _probes.Keys.Except(nodes)) _probes.TryRemove(forgotten, out _);
        return Task.WhenAll(nodes.Select(AskAsync));
    }

    private async Task<ProcessReport?> AskAsync(NodeId node)
    {
        if (_probes.GetValueOrDefault(node) is { IsCompleted: false }) return null;
        var isSilent = _probes.TryRemove(node, out var probe) && await probe.ConfigureAwait(false) is null;
        var report = isSilent ? null : await ask(node).ConfigureAwait(false);
        if (report is null) _probes[node] = ask(node);
        return report;
    }
}
