using Akka.Actor;

namespace Raft.Actors.Clients;

/// <summary>Says whether a client's linearizable queries go to the replica of its own process.</summary>
/// <param name="isFirst">Whether the first contact is that replica, whatever its address.</param>
internal sealed class OwnReplica(bool isFirst)
{
    private TimeSpan _avoidedUntil = TimeSpan.MinValue;

    /// <returns>Null if the leader has to answer.</returns>
    public IActorRef? Among(IReadOnlyList<IActorRef> contacts, TimeSpan now) =>
        now >= _avoidedUntil && contacts is [var own, ..] && (isFirst || own.Path.Address.HasLocalScope) ? own : null;

    /// <summary>The replica is down, behind or full, so queries go to the leader until a time.</summary>
    public void OnFailed(TimeSpan until) => _avoidedUntil = until;
}
