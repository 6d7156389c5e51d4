namespace Raft.Simulation.Workloads;

/// <summary>The key-value store, whose leaders run a job.</summary>
internal sealed class JobsWorkload : KeyValueWorkload
{
    internal override bool HasLeaderJobs => true;
}
