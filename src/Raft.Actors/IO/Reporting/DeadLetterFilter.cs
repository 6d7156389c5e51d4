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
        Receive<SystemStarted>(_ => FindListener());
        Receive<ActorIdentity>(found => OnFound(found.Subject));
        Receive<Terminated>(_ => Context.Stop(Self));
        Receive<AllDeadLetters>(letter =>
        {
            if (!IsExpected(letter) || Context.System.EventStream.LogLevel == LogLevel.DebugLevel) _listener.Tell(letter);
        });
    }

    protected override void PreStart() => FindListener();

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>The listener has subscribed by the time it answers.</summary>
    private static void FindListener() => Context.ActorSelection("/system/deadLetterListener").Tell(new Identify(null));

    /// <summary>Lost messages of Raft, and the timers and signals of a connection that has ended.</summary>
    private static bool IsExpected(AllDeadLetters letter)
    {
        var assembly = WrappedMessage.Unwrap(letter.Message)?.GetType().Assembly;
        return (assembly == typeof(DeadLetterFilter).Assembly && letter is DeadLetter)
            || assembly == typeof(RemoteActorRefProvider).Assembly
            || (assembly == typeof(ActorSystem).Assembly
                && letter.Recipient.Path.Elements is ["system", "endpointManager" or "transports", ..]);
    }

    /// <param name="listener">Null if it has not started yet, or if <c>akka.log-dead-letters</c> is off.</param>
    private void OnFound(IActorRef? listener)
    {
        if (listener is null) return;
        _listener = Context.Watch(listener);
        foreach (var kind in (Type[])[typeof(DeadLetter), typeof(UnhandledMessage)])
        {
            Context.System.EventStream.Subscribe(Self, kind);
            Context.System.EventStream.Unsubscribe(listener, kind);
        }
    }

    /// <summary>Akka.NET starts the listener after its extensions, so the first search may have been too early.</summary>
    internal sealed record SystemStarted : INoSerializationVerificationNeeded;
}
