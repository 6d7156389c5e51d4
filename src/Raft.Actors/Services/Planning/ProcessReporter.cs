using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>Writes the report of this process. It asks only its own nodes, which wakes no group. Thread-safe.</summary>
/// <param name="process">The process.</param>
/// <param name="settings">The settings of its node of the system group.</param>
/// <param name="reconciler">Knows which nodes run.</param>
internal sealed class ProcessReporter(IPlacedProcess process, RaftSettings settings, ReplicaReconciler reconciler)
{
    private readonly Lock _measuring = new();
    private readonly WriteRates _rates = new();
    private (TimeSpan At, Dictionary<GroupId, double> Rates) _measured = (TimeSpan.Zero, []);

    public async Task<ProcessReport> ReportAsync()
    {
        var hasLooked = reconciler.HasLooked;
        GroupId[] groups = [.. reconciler.Running];
        var system = AskAsync(settings.Group);
        var answers = await Task.WhenAll(groups.Select(AskAsync)).ConfigureAwait(false);
        var rates = RatesOf([.. answers.OfType<NodeStatus>()]);
        ReplicaReport[] replicas = [.. groups.Zip(answers, (id, answer) => Describe(id, answer, rates.GetValueOrDefault(id)))];
        return new ProcessReport(settings.NodeId.Value, process.Describe(), replicas)
        {
            HasLooked = hasLooked,
            ChecksDrains = true,
            NotesRecoveries = true,
            Recovered = RecoveredGroups(await system.ConfigureAwait(false) as NodeStatus),
            Preference = settings.LeadershipPreference,
        };
    }

    private Task<object?> AskAsync(GroupId group) =>
        process.AskNodeAsync(group, settings.NodeId, GetStatus.Instance, settings.ElectionTimeoutMax);

    private Dictionary<string, string> RecoveredGroups(NodeStatus? system) => reconciler.Follower.Reader.Entries
        .Select(entry => (entry.Id, Cluster: entry.Placement?.ClusterId()))
        .Append((Id: settings.Group, Cluster: system?.ClusterId))
        .Where(group => group.Cluster?.Generation() > 0)
        .ToDictionary(group => group.Id.Value, group => group.Cluster!.Value.Value);

    private Dictionary<GroupId, double> RatesOf(NodeStatus[] statuses)
    {
        lock (_measuring)
        {
            var now = process.Now;
            if (now - _measured.At >= settings.PlacementInterval)
                _measured = (now, _rates.Measure(statuses, now).ToDictionary(led => led.Id, led => led.WritesPerSecond));
            return _measured.Rates;
        }
    }

    private static ReplicaReport Describe(GroupId group, object? answer, double rate) => answer is NodeStatus status
        ? new ReplicaReport(group.Value)
        {
            Bytes = status.StateBytes,
            WritesPerSecond = Math.Round(Math.Max(0, rate), 1),
            Leads = status.Role == RaftRole.Leader ? LeaderReport.Of(status) : null,
        }
        : new ReplicaReport(group.Value) { Problem = (answer as NodeDown)?.Reason.TrimEnd('.') ?? "it does not answer" };
}
