using Akka.Actor;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;

namespace Raft.Actors.Execution;

/// <summary>Brings timers, and the ends of work on a state store, back to an actor as <see cref="StoreTurn"/>.</summary>
internal sealed class StoreTurns(IActorRef actor, IScheduler scheduler, IStoreFolder folder)
{
    /// <summary>Any thread may call this.</summary>
    public void Post(Action action) => actor.Tell(new StoreTurn(action), ActorRefs.NoSender);

    public ICancelable Schedule(TimeSpan delay, Action action) =>
        scheduler.ScheduleTellOnceCancelable(delay, actor, new StoreTurn(action), ActorRefs.NoSender);

    /// <param name="work">Runs on another thread.</param>
    /// <param name="then">Runs in the actor, and gets the exception if the work has thrown one.</param>
    public void Run(Action work, Action<Exception?> then) => folder.Run(work, failure => Post(() => then(failure)));
}
