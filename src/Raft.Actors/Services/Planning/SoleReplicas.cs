using System.Collections.Concurrent;
using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Holds back the groups of the catalogue that have always been alone, in a process whose settings name further members. Such a
/// group has no fixed members of its own, so it would serve beside its namesake in another process that has been alone
/// (docs/design/bootstrap.md). Thread-safe.
/// </summary>
/// <param name="process">The process.</param>
/// <param name="settings">The settings of its node of the system group.</param>
/// <param name="log">The log.</param>
internal sealed class SoleReplicas(IPlacedProcess process, RaftSettings settings, ILoggingAdapter log)
{
    private readonly ConcurrentDictionary<GroupId, Task<bool>> _checks = new();
    private readonly ConcurrentDictionary<GroupId, bool> _reported = new();

    /// <summary>Answers from the last check, and begins another if that has failed. A node asks before each campaign.</summary>
    public bool MayLead(CatalogEntry entry)
    {
        if (settings.Members.Count < 2) return true;
        var last = _checks.GetValueOrDefault(entry.Id);
        if (last is { IsCompletedSuccessfully: true, Result: true }) return true;
        if (last is not { IsCompleted: false }) _checks[entry.Id] = CheckAsync(entry);
        return false;
    }

    private async Task<bool> CheckAsync(CatalogEntry entry)
    {
        var timeout = settings.ElectionTimeoutMax;
        var own = await process.AskNodeAsync(settings.Group, settings.NodeId, GetStatus.Instance, timeout).ConfigureAwait(false);

        if (own is NodeDown { IsHalted: false } down && entry.Placement is null && _reported.TryAdd(settings.Group, true))
            log.Warning(
                "{Node} does not serve the groups that it has had alone until the system group runs: {Reason}. If another member "
                + "has data too, keep one node's, and start the others with empty data folders.",
                settings.NodeId, down.Reason.TrimEnd('.'));

        // The system group grows only once all other members are known to be empty.
        if (own is not NodeStatus { WasAlwaysAlone: false } system) return false;
        if (entry.Placement is not null || entry.IsHostedBy(settings.NodeId) || system.ClusterId.Generation() > 0) return true;

        // Placement was turned on in the same step, so the system group is new and proves nothing.
        var others = system.Members.Select(member => member.NodeId).Concat(system.Learners.Select(learner => learner.NodeId))
            .Where(node => node != settings.NodeId);
        var reports = await Task.WhenAll(others.Select(node => process.AskProcessAsync(node, timeout))).ConfigureAwait(false);
        if (reports.FirstOrDefault(report => report?.Replicas.Any(one => one.Group == entry.Id.Value) == true) is not { } rival)
            return reports.All(report => report is { HasLooked: true });
        if (_reported.TryAdd(entry.Id, true))
            log.Warning(
                "{Node} does not serve group {Group}, of which {Other} has data too. Data is never merged: start one of the "
                + "two with an empty data folder. Empty no further node until the system group has readmitted that one.",
                settings.NodeId, entry.Name, rival.Node);
        return false;
    }
}
