using Raft.Actors.Planning;

namespace Raft.Actors.Placement;

/// <summary>What decides whether a set needs more groups.</summary>
/// <param name="Replicas">The number of replicas that each group should have.</param>
/// <param name="Bytes">The size of the states of all groups.</param>
/// <param name="IsLopsided">Whether a leader keeps its process busy while another process has time to spare.</param>
internal readonly record struct SetLoad(int Replicas, long Bytes, bool IsLopsided)
{
    /// <summary>A group applies its commands on one thread, so a process may be its limit although it has idle cores.</summary>
    private const double BusyProcessors = 0.9;

    /// <summary>With fewer, the process is probably busy with something else.</summary>
    private const double BusyWritesPerSecond = 100;

    /// <summary>Whether the groups are known to hold nothing.</summary>
    public bool IsEmpty { get; init; }

    /// <param name="replicas">The number of replicas that each group should have.</param>
    /// <param name="leaders">Each group's leader and its process.</param>
    /// <param name="processes">All processes that have answered.</param>
    public static SetLoad Of(
        int replicas, IReadOnlyList<(ReplicaReport Replica, ProcessFacts Process)> leaders, IEnumerable<ProcessFacts> processes)
    {
        var isLopsided = leaders.Where(leader => leader.Replica.WritesPerSecond >= BusyWritesPerSecond)
            .Select(leader => leader.Process.BusyProcessors)
            .Any(busy => busy >= BusyProcessors && processes.Any(other => 2 * other.BusyProcessors <= busy));
        return new(replicas, leaders.Sum(leader => leader.Replica.Bytes), isLopsided);
    }
}
