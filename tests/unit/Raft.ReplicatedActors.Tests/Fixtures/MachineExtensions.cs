using System.Buffers;
using Raft.ReplicatedActors.Machine;

namespace Raft.ReplicatedActors.Tests.Fixtures;

internal static class MachineExtensions
{
    /// <summary>Replaces the state by that of a bank, perhaps of another version.</summary>
    public static void RestoreFrom(this ActorStateMachine machine, Bank bank)
    {
        var snapshot = new ReadOnlySequence<byte>(bank.Snapshot());
        machine.RestoreNext(ref snapshot, isFirst: true, isLast: true);
    }
}
