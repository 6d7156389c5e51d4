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
        var answers = await Task.WhenAll(groups.Select(
            group => process.AskNodeAsync(group, settings.NodeId, GetStatus.Instance, settings.ElectionTimeoutMax)))
            .ConfigureAwait(false);
        var rates = RatesOf([.. answers.OfType<NodeStatus>()]);
        ReplicaReport[] replicas = [.. groups.Zip(answers, (id, answer) => Describe(id, answer, rates.GetValueOrDefault(id)))];
        return new ProcessReport(settings.NodeId.Value, process.Describe(), replicas)
        {
            HasLooked = hasLooked,
            ChecksDrains = true,
            Preference = settings.LeadershipPreference,
        };
    }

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
