using Akka.Actor;
using Akka.Event;
using Akka.Remote;

namespace Raft.Actors.Reporting;

/// <summary>
/// Passes only the application's dead letters to the actor of Akka.NET that logs them. Raft expects to lose messages. That actor
/// logs ten in five minutes, so the heartbeats for one absent node would hide all others.
/// </summary>
internal sealed class DeadLetterFilter : ReceiveActor
{
    private IActorRef _listener = ActorRefs.Nobody;

    public DeadLetterFilter()
    {
        Receive<ActorIdentity>(found => OnFound(found.Subject));
        Receive<Terminated>(_ => Context.Stop(Self));
        Receive<DeadLetter>(letter =>
        {
            if (!IsExpected(letter) || Context.System.EventStream.LogLevel == LogLevel.DebugLevel) _listener.Tell(letter);
        });
    }

    /// <summary>The listener has subscribed by the time it answers.</summary>
    protected override void PreStart() => Context.ActorSelection("/system/deadLetterListener").Tell(new Identify(null));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>Messages of Raft, and the timers and signals of a connection that has ended.</summary>
    private static bool IsExpected(DeadLetter letter)
    {
        var assembly = WrappedMessage.Unwrap(letter.Message)?.GetType().Assembly;
        return assembly == typeof(DeadLetterFilter).Assembly
            || assembly == typeof(RemoteActorRefProvider).Assembly
            || (assembly == typeof(ActorSystem).Assembly
                && letter.Recipient.Path.Elements is ["system", "endpointManager" or "transports", ..]);
    }

    /// <param name="listener">Null if <c>akka.log-dead-letters</c> is off.</param>
    private void OnFound(IActorRef? listener)
    {
        if (listener is null)
        {
            Context.Stop(Self);
            return;
        }

        _listener = Context.Watch(listener);
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        Context.System.EventStream.Unsubscribe(listener, typeof(DeadLetter));
    }
}
