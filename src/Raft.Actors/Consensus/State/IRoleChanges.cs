using Akka.Actor;

namespace Raft.Actors.State;

/// <summary>The changes of the role that a handler may ask of the node's actor.</summary>
internal interface IRoleChanges
{
    /// <summary>Starts as a follower of the cluster that the node now belongs to.</summary>
    /// <returns>The follower's behaviour, for the current message: <c>Become</c> applies from the next one.</returns>
    UntypedReceive StartFollowing();

    /// <summary>Becomes a follower that knows no leader, with a new election timeout.</summary>
    /// <param name="why">The reason for the log line and the status; null logs nothing.</param>
    void WaitForLeader(string? why);

    /// <summary>Serves no more, and halts once its journal has all changes so far.</summary>
    /// <param name="reason">The reason for the operator, as a clause.</param>
    void StopServing(string reason);
}
