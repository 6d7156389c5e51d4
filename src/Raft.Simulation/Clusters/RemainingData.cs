using Raft.Actors.Protocol;

namespace Raft.Simulation.Clusters;

/// <summary>What the disks of some nodes that are down would give them. It counts only what a node is sure to find.</summary>
/// <param name="nodes">The nodes.</param>
internal sealed class RemainingData(IReadOnlyList<SimulatedNode> nodes)
{
    /// <summary>
    /// The nodes that have a state, or can get one that their log continues, perhaps through the logs of others.
    /// </summary>
    public IReadOnlyList<SimulatedNode> WithState { get; } = Reach([.. nodes.Where(node => node.View is
    {
        Disk.Cluster: not null, IsShortOfRoom: false,
    })]);

    /// <summary>The nodes whose votes count, and whose disks have room.</summary>
    public IReadOnlyList<SimulatedNode> Voting { get; } =
        [.. nodes.Where(node => !MustBeReadmitted(node) && !node.View.IsShortOfRoom)];

    /// <summary>Whether each node that may win an election has a state or can get one.</summary>
    public bool CanLead =>
        nodes.Where(node => !MustBeReadmitted(node) && !Voting.Any(other => IsNewer(other, node))).All(WithState.Contains);

    /// <summary>Returns the newest of some committed entries that one of these nodes has; 0 if none has any.</summary>
    public static LogIndex NewestOf(IEnumerable<SimulatedNode> holders, Func<LogIndex, Term?> committed) =>
        holders.Select(node => node.View.Disk.Log).Select(log => Enumerable.Range(0, (int)log.LastIndex.Value + 1)
            .Select(index => new LogIndex(index)).Last(index => index == LogIndex.Zero || log.TermAt(index) == committed(index)))
            .Append(LogIndex.Zero).Max();

    /// <summary>A mark of loss outlasts a crash that follows the readmission closely.</summary>
    private static bool MustBeReadmitted(SimulatedNode node) => node.View.HasLostData || node.MarkedLoss is not null;

    private static bool IsNewer(SimulatedNode one, SimulatedNode other) =>
        !one.View.Disk.Log.IsNoNewerThan(other.View.Disk.Log.LastIndex, other.View.Disk.Log.LastTerm);

    private static List<SimulatedNode> Reach(SimulatedNode[] nodes)
    {
        List<SimulatedNode> reached = [.. nodes.Where(node => node.View.Disk.Store == 0 || !node.View.HasHarmedStore)];
        bool CanBorrow(SimulatedNode node) => node.View.Disk is var disk
            && reached.Exists(
                lender => lender.View.Disk.Log.Contains(disk.SnapshotIndex, disk.Log.TermAt(disk.SnapshotIndex)!.Value));
        while (nodes.Except(reached).FirstOrDefault(CanBorrow) is { } next) reached.Add(next);
        return reached;
    }
}
