using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>
/// The mark that a journal has lost events, as the journals of the packages keep it. Each process reads it at its start, and
/// removes it a while after the node has recorded the loss. So after a crash a node can hear of one loss twice.
/// </summary>
internal sealed class LossMark(EventLoop loop)
{
    private static readonly TimeSpan RemovedAfter = TimeSpan.FromSeconds(1);

    /// <summary>What was lost, as a clause; null without a mark.</summary>
    public string? Loss { get; private set; }

    public void Set(string loss) => Loss = loss;

    /// <summary>The node's record of a loss is on disk.</summary>
    /// <param name="process">The process that runs; null for none.</param>
    public void OnRecorded(HostProcess? process)
    {
        if (Loss is null || process is null) return;
        loop.Schedule(RemovedAfter, () =>
        {
            if (!process.IsDead) Loss = null;
        });
    }
}
