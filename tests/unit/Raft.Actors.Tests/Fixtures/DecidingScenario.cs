using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A scenario whose node has a <see cref="DecidingMachine"/>.</summary>
public abstract class DecidingScenario : RaftScenario
{
    private protected static readonly KeyedCommand Key = new(new IdempotencyKey("first"));

    private protected DecidingMachine Decider { get; private set; } = null!;

    /// <summary>The calls about deciding, once the node is idle.</summary>
    private protected IReadOnlyList<string> Calls
    {
        get
        {
            Idle();
            return Decider.Calls;
        }
    }

    /// <summary>Runs something on the state machine's turn, and waits for what follows from it.</summary>
    private protected void OnTurn(Action action)
    {
        Idle();
        Decider.Turns.Post(action);
        Idle();
    }

    /// <summary>Decides one of the slow commands.</summary>
    private protected void Decides(int command, string decision) =>
        OnTurn(() => Decider.Commands[command].Append(TextMachine.Bytes(decision)));

    /// <summary>A command passes the state machine twice.</summary>
    private protected void Idle()
    {
        Settle();
        Settle();
    }

    private protected SessionCommand FirstOfSession()
    {
        Client.WantsSession();
        return new SessionCommand(Client.Expects<SessionOpened>().Session, Sequence: 1, Acknowledged: 0);
    }

    private protected override IStateMachine Wrap(TextMachine machine) => Decider = new DecidingMachine(machine);
}
