using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Links.Proto;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Links;

/// <summary>
/// An actor of another process. It writes the messages of replication and of clients straight into the connection, as the frames
/// that Akka.Remote would write after three more mailboxes and copies. All other messages take Akka.Remote's way, and so do all
/// while the connection is not <see cref="Link.IsDirect"/>. Thread-safe.
/// </summary>
/// <param name="actor">Akka.Remote's reference.</param>
/// <param name="links">The connections of this process.</param>
internal sealed class DirectRef(IInternalActorRef actor, OpenLinks links) : MinimalActorRef, IRemoteClient
{
    private const ulong NoSequence = ulong.MaxValue;

    private readonly Actor _recipient = new() { Path = actor.Path.ToSerializationFormat() };

    /// <summary>Mostly the same actor sends, and its path is slow to format.</summary>
    private volatile Sender? _last;

    /// <inheritdoc/>
    public override ActorPath Path => actor.Path;

    /// <inheritdoc/>
    public override IActorRefProvider Provider => actor.Provider;

    /// <inheritdoc/>
    public override bool IsLocal => false;

    /// <inheritdoc/>
    public AnswerMemory? Answers => Link?.Answers;

    private Link? Link => links.Find(Path.Address.Host!, Path.Address.Port ?? 0);

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        var isSent = message is RaftRpc or RpcBatch or Propose or ClientQuery or ClientReplies
            && sender is { Path.Address.HasLocalScope: true }
            && Link is { IsDirect: true } link
            && FrameOf(message, sender) is var frame && frame.CalculateSize() <= links.MaxFrameBytes
            && link.WriteDirectly(UnsafeByteOperations.UnsafeWrap(frame.ToByteArray()));
        if (!isSent) actor.Tell(message, sender);
    }

    private Frame FrameOf(object message, IActorRef sender)
    {
        if (_last is not { } last || !ReferenceEquals(last.Ref, sender))
            _last = last = new(sender, new() { Path = sender.Path.ToSerializationFormatWithAddress(Provider.DefaultAddress) });
        var serialized = new Serialized
        {
            Bytes = UnsafeByteOperations.UnsafeWrap(RaftCodec.ToProto(message).ToByteArray()),
            Serializer = RaftSerializer.Id,
            Manifest = RaftCodec.Manifest(message),
        };
        Addressed envelope = new() { Recipient = _recipient, Message = serialized, Sender = last.Actor, Sequence = NoSequence };
        return new Frame { Container = new Container { Envelope = envelope } };
    }

    private sealed record Sender(IActorRef Ref, Actor Actor);
}
