using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;

namespace Raft.Simulation.Banking;

/// <summary>
/// The state machine of actors as in release 0.2: it does not decide, so its node passes commands to the log and tells its leader
/// that it reads no decisions.
/// </summary>
/// <param name="actors">Runs the handlers of those commands.</param>
/// <param name="onUpgrade">Called where that release would halt: at the version upgrade, and at a later snapshot.</param>
internal sealed class EarlierRelease(ActorStateMachine actors, Action onUpgrade) : ICapturingStateMachine
{
    public ActorStateMachine Actors => actors;

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        var result = actors.Apply(context, command);
        if (actors.LogsDecisions) onUpgrade();
        return result;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => actors.Query(query);

    public IStateCapture Capture() => actors.Capture();

    public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast)
    {
        actors.RestoreNext(ref snapshot, isFirst, isLast);
        if (actors.LogsDecisions) onUpgrade();
    }
}
