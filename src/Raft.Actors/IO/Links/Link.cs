using Akka.Remote.Transport;
using Google.Protobuf;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// A connection that this process opened. It counts received payloads and can be closed from outside Akka.Remote.
/// </summary>
internal sealed class Link : AssociationHandle
{
    /// <summary>The first byte of a frame with a message. Akka.Remote's handshakes and heartbeats have another.</summary>
    private const byte MessageTag = 0x0a;

    private readonly AssociationHandle _real;
    private readonly OpenLinks _links;
    private long _received;
    private volatile bool _hasCarried;
    private volatile bool _hasRefused;
    private volatile bool _isDirect;

    public Link(AssociationHandle real, OpenLinks links)
        : base(real.LocalAddress, real.RemoteAddress)
    {
        _real = real;
        _links = links;
        Number = links.NextNumber();
        ReadHandlerSource.Task.ContinueWith(
            upper => real.ReadHandlerSource.TrySetResult(new Listener(this, upper.Result)),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    /// <summary>A number that no other connection of this ActorSystem has.</summary>
    public long Number { get; }

    /// <summary>The answers that wait for the connection. Akka.Remote would keep any amount of them.</summary>
    public AnswerMemory Answers { get; } = new(HeapBudget.OfProcess);

    /// <summary>How many payloads the connection has received.</summary>
    public long Received => Interlocked.Read(ref _received);

    /// <summary>
    /// Whether a <see cref="DirectRef"/> may write: Akka.Remote itself uses the connection, and keeps no messages for it that
    /// later ones would overtake.
    /// </summary>
    public bool IsDirect => _isDirect && !_hasRefused;

    /// <summary>The link monitor checks the connection. Its own probes keep it in use.</summary>
    public void Check()
    {
        // Nothing has had to wait, so what still counts was dropped on its way here.
        if (!_hasRefused) Answers.Clear();
        (_isDirect, _hasCarried, _hasRefused) = (_hasCarried && !_hasRefused, false, false);
    }

    public override bool Write(ByteString payload)
    {
        if (payload.Span is [MessageTag, ..]) _hasCarried = true;
        return WriteDirectly(payload);
    }

    /// <returns>False if the frame was not sent and never will be.</returns>
    public bool WriteDirectly(ByteString frame)
    {
        var isSent = _real.Write(frame);
        if (isSent) Answers.OnSent(frame.Length);
        else _hasRefused = true;
        return isSent;
    }

#pragma warning disable CS0618, CS0672 // Disassociate(reason, log) calls this obsolete overload.
    /// <summary>
    /// Closes the connection. Both sides treat this like a connection that the network broke: Akka.Remote keeps unacknowledged
    /// system messages, quarantines nobody, and opens a new connection for the next message.
    /// </summary>
    public override void Disassociate()
    {
        _links.Closed(this);
        _real.Disassociate();
    }
#pragma warning restore CS0618, CS0672

    /// <summary>Counts each payload and passes it on.</summary>
    private sealed class Listener(Link link, IHandleEventListener upper) : IHandleEventListener
    {
        public void Notify(IHandleEvent happened)
        {
            if (happened is InboundPayload) Interlocked.Increment(ref link._received);
            else if (happened is Disassociated) link._links.Closed(link);
            upper.Notify(happened);
        }
    }
}
