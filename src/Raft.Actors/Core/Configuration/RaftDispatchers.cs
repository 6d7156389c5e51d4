namespace Raft.Actors.Configuration;

/// <summary>The dispatchers of the actors on the path of a request; <c>reference.conf</c> says what each one requires.</summary>
internal static class RaftDispatchers
{
    /// <summary>For nodes, their supervisors, and clients.</summary>
    public const string Nodes = "akka.actor.raft-dispatcher";

    /// <summary>For state machines.</summary>
    public const string StateMachines = "akka.actor.raft-state-machine-dispatcher";
}
