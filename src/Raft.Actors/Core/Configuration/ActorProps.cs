using Akka.Actor;

namespace Raft.Actors.Configuration;

/// <summary>
/// Creates the <see cref="Props"/> of an actor from a delegate. <c>Props.Create(() =&gt; new …)</c> compiles each argument, which
/// takes milliseconds for each actor; a process with a thousand groups has thousands of actors.
/// </summary>
internal static class ActorProps
{
    /// <summary>Creates the props of an actor that stays in its process.</summary>
    /// <param name="create">Creates the actor; called at each start.</param>
    public static Props Create<TActor>(Func<TActor> create)
        where TActor : ActorBase => Props.CreateBy(new Producer<TActor>(create));

    private sealed class Producer<TActor>(Func<TActor> create) : IIndirectActorProducer
        where TActor : ActorBase
    {
        public Type ActorType => typeof(TActor);

        public ActorBase Produce() => create();

        public void Release(ActorBase actor)
        {
            // An actor has nothing that outlives its PostStop.
        }
    }
}
