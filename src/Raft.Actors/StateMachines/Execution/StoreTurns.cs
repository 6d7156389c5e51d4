using Akka.Actor;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Execution;

/// <summary>Brings timers, and the ends of work on a state store, back to an actor as <see cref="StoreTurn"/>.</summary>
/// <param name="actor">The actor.</param>
/// <param name="scheduler">Its scheduler.</param>
/// <param name="run">The <see cref="Stores.IStoreFolder.Run"/> of the store's folder.</param>
internal sealed class StoreTurns(IActorRef actor, IScheduler scheduler, Action<Action, Action<Exception?>> run)
{
    /// <summary>Any thread may call this.</summary>
    public void Post(Action action) => actor.Tell(new StoreTurn(action), ActorRefs.NoSender);

    public ICancelable Schedule(TimeSpan delay, Action action) =>
        scheduler.ScheduleTellOnceCancelable(delay, actor, new StoreTurn(action), ActorRefs.NoSender);

    /// <param name="work">Runs on another thread.</param>
    /// <param name="then">Runs in the actor, and gets the exception if the work has thrown one.</param>
    public void Run(Action work, Action<Exception?> then) => run(work, failure => Post(() => then(failure)));
}
