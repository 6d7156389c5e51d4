extern alias current;

using System.ComponentModel;
using Raft.Actors.StateMachines;
using Current = current::Raft.Simulation.Workloads.KeyValueWorkload;

namespace Raft.Simulation.Workloads;

/// <summary>Reads and writes of the key-value store, which must be linearizable.</summary>
[Obsolete("Use the default of SimulationOptions.Workload.", DiagnosticId = FormerSimulationMembers.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class KeyValueWorkload : Workload
{
    private readonly Current _workload = new();

    public override string Criterion => _workload.Criterion;

    public override IStateMachine CreateStateMachine() => _workload.CreateStateMachine();

    public override Request NextRequest(int client, Random random) => _workload.NextRequest(client, random);

    public override void OnReturned(Operation operation) => _workload.OnReturned(operation);

    public override string? Examine(IStateMachine machine) => _workload.Examine(machine);

    public override long Verify(IReadOnlyList<Operation> history) => _workload.Verify(history);

    public override string Describe(ReadOnlyMemory<byte> command) => _workload.Describe(command);
}
