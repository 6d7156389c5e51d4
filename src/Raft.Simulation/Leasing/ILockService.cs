namespace Raft.Simulation.Leasing;

/// <summary>A service in the process of a node, which takes locks until the clients stop.</summary>
internal interface ILockService
{
    bool IsRunning { get; }

    void Start();
}
