using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>What the actor of a state machine does besides if that decides commands, or has leader tasks.</summary>
internal interface ICommandDecider
{
    /// <summary>Whether the commands of clients are decided before the log.</summary>
    bool Decides { get; }

    /// <summary>The actor starts.</summary>
    void OnStarted(IActorContext context, GroupState state);

    /// <summary>The actor has stopped.</summary>
    void OnStopped();

    /// <returns>False for a message about something else.</returns>
    bool Receive(object message);

    /// <summary>An entry was applied.</summary>
    void OnApplied(LogEntry entry);

    /// <summary>The state is known to be wrong.</summary>
    void OnDiverged();

    /// <returns>False if the actor has to answer the query.</returns>
    bool TryBeginQuery(IActorRef client, Query query, LogIndex lastApplied, Term? confirmedIn);

    /// <summary>The actor has handled a message: sends what came of it, in batches.</summary>
    void EndTurn(LogIndex lastApplied);
}
