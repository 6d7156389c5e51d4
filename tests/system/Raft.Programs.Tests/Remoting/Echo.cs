using Akka.Actor;

namespace Raft.Programs.Tests.Remoting;

/// <summary>Answers each message with itself.</summary>
internal sealed class Echo : ReceiveActor
{
    public Echo() => ReceiveAny(message => Sender.Tell(message));
}
