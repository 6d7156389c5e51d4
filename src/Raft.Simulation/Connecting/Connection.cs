using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using Google.Protobuf;
using Raft.Actors.Links;
using Raft.Actors.Links.Proto;
using Raft.Simulation.Network;
using Link = Raft.Actors.Links.Link;

namespace Raft.Simulation.Connecting;

/// <summary>
/// The way from a process to a machine, with the real <see cref="DirectRef"/> and <see cref="Link"/>. A queue stands for
/// Akka.Remote, which writes a little later and keeps what the socket refuses. A link that loses or delays messages also has a
/// full socket now and then, and a cut one closes it.
/// </summary>
internal sealed class Connection
{
    /// <summary>Large appends take Akka.Remote's way.</summary>
    private const int MaxFrameBytes = 2000;

    /// <summary>Only its first byte matters to the link.</summary>
    private static readonly ByteString FrameOfAkka = ByteString.CopyFrom(0x0a);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestDetour = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromMilliseconds(300);

    private readonly Connections _all;
    private readonly NetworkedProcess _origin;
    private readonly Address _address;
    private readonly OpenLinks _links = new();
    private readonly Dictionary<Endpoint, DirectRef> _references = [];

    /// <summary>What Akka.Remote has not written yet; null is a probe of the link monitor.</summary>
    private readonly Queue<Packet?> _queue = [];
    private (IActorRef Sender, Packet Packet, int Ways) _sending;
    private TimeSpan _checkedAt;
    private bool _holdsRefused;

    public Connection(Connections all, NetworkedProcess origin, Endpoint to)
    {
        (_all, _origin, _address) = (all, origin, to.Path.Address);
        _links.Know(MaxFrameBytes);
    }

    private SimulatedNetwork Network => _all.World.Network;

    private Network.Link Faults => Network[_sending.Packet.From.Machine, _sending.Packet.To.Machine];

    private Link? Open => _links.Find(_address.Host!, _address.Port!.Value);

    public void Send(IActorRef sender, Packet packet)
    {
        _sending = (sender, packet, Ways: 0);
        if (Faults.Cuts > 0) Open?.Disassociate("The link is cut.", NoLogger.Instance);
        if (_all.World.Loop.Now - _checkedAt >= CheckInterval) Check();
        if (!_references.TryGetValue(packet.To, out var receiver))
            _references[packet.To] = receiver = new DirectRef(new RefOfAkka(this, packet.To), _links);
        receiver.Tell(packet.Message, sender);
        if (!_all.Frames.Holds(_sending.Ways == 1))
            _all.Frames.Violated($"{packet.From.Machine} sends one message", $"it is written {_sending.Ways} times");
    }

    private void Check()
    {
        _checkedAt = _all.World.Loop.Now;
        Open?.Check();
        Enqueue(packet: null);
    }

    private void Enqueue(Packet? packet)
    {
        _queue.Enqueue(packet);
        if (_queue.Count == 1) DrainAfter(LongestDetour);
    }

    private void DrainAfter(TimeSpan longest) => _all.World.Loop.Schedule(_all.Random.Between(TimeSpan.Zero, longest), Drain);

    private void Drain()
    {
        if (_origin.IsDead) return;
        if (Open is null) _links.Opened(new Link(new Socket(this), _links));
        while (_queue.Count > 0 && Open!.Write(FrameOfAkka))
        {
            if (_queue.Dequeue() is { } packet) Network.Transmit(packet);
        }

        _holdsRefused = _queue.Count > 0;
        if (_holdsRefused) DrainAfter(LongestBackoff);
    }

    private bool Write(ByteString frame)
    {
        if (_all.Random.Chance((Faults.Loss + Faults.Delay) / 4))
        {
            _holdsRefused = true;
            return false;
        }

        if (!ReferenceEquals(frame, FrameOfAkka)) OnDirect(Frame.Parser.ParseFrom(frame).Container.Envelope);
        return true;
    }

    private void OnDirect(Addressed envelope)
    {
        var (sender, packet, _) = _sending;
        var (fact, expected) = ($"{packet.From.Machine} sends to {packet.To.Machine}", packet.Encoded);
        if (!_all.Order.Holds(!_holdsRefused)) _all.Order.Violated(fact, "Akka.Remote still holds a refused frame");
        var isTrue = envelope.Recipient.Path == packet.To.Path.ToSerializationFormat()
            && envelope.Sender.Path == sender.Path.ToSerializationFormatWithAddress(Network.System.Provider.DefaultAddress)
            && (envelope.Message.Serializer, envelope.Message.Manifest) == (expected.Serializer.Identifier, expected.Manifest)
            && envelope.Message.Bytes.Span.SequenceEqual(expected.Bytes);
        if (!_all.Frames.Holds(isTrue)) _all.Frames.Violated(fact, "the frame has another sender, receiver or message");
        _sending.Ways++;
        Network.Transmit(packet);
    }

    private sealed class RefOfAkka(Connection connection, Endpoint receiver) : MinimalActorRef
    {
        public override ActorPath Path => receiver.Path;

        public override IActorRefProvider Provider => connection.Network.System.Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            connection._sending.Ways++;
            connection.Enqueue(connection._sending.Packet);
        }
    }

    private sealed class Socket(Connection connection)
        : AssociationHandle(connection.Network.System.Provider.DefaultAddress, connection._address)
    {
        public override bool Write(ByteString payload) => connection.Write(payload);

#pragma warning disable CS0672 // The link calls this obsolete overload.
        public override void Disassociate()
        {
            // The link has removed itself.
        }
#pragma warning restore CS0672
    }
}
