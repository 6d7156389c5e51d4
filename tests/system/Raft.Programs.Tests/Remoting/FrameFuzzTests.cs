using Akka.Remote;
using Google.Protobuf;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Xunit;
using static Raft.Programs.Tests.Remoting.Frames;

namespace Raft.Programs.Tests.Remoting;

/// <summary>Damaged frames, as the filter sees them and as the parser of Akka.Remote does.</summary>
public sealed class FrameFuzzTests
{
    private static readonly MessageParser Pdu = ParserOf("AkkaProtocolMessage");
    private static readonly MessageParser Container = ParserOf("AckAndEnvelopeContainer");
    private static readonly MessageParser SelectionEnvelope = ParserOf("SelectionEnvelope");
    private static readonly AcceptedMessages OfGateway = Accepted(PeerKind.Gateway);

    private static readonly byte[][] Samples =
    [
        Handshake("10.0.0.2", 4053),
        Frame(Message(RaftSerializer, "CP", new byte[20])),
        Frame(Message(RaftSerializer, "AE")),
        Frame(Message(RaftSerializer, "CP"), sender: "akka.tcp://raft@10.0.0.3:4053/user/a"),
        Frame(Selection(Message(17, "S")), sender: ""),
        Frame(Selection(Message(16, "S"))),
        Frame(Message(22, ""), sequence: 1),
    ];

    [Fact]
    public void The_filter_refuses_a_frame_or_Akka_finds_nothing_forbidden_in_it()
    {
        var filter = new FrameFilter(OfGateway, Origin);
        var compared = 0;
        foreach (var (sample, bytes) in Fuzzer.Inputs(Samples))
        {
            try
            {
                if (sample == 0) FrameFilter.OriginOf(bytes, Origin);
                new FrameReader(1024).Read([.. BitConverter.GetBytes(bytes.Length), .. bytes], frame =>
                {
                    if (filter.Objection(frame) is null && Compare(frame)) compared++;
                });
            }
            catch (Exception e) when (e is FormatException or InvalidDataException or InvalidProtocolBufferException)
            {
                // A refusal closes the connection.
            }
        }

        Assert.InRange(compared, Fuzzer.Count / 200, Fuzzer.Count);
    }

    /// <returns>False if the frame has no message.</returns>
    private static bool Compare(byte[] frame)
    {
        var container = Container.ParseFrom((ByteString)Field(Pdu.ParseFrom(frame), "payload")!);
        var envelope = Field(container, "envelope");
        if (Field(envelope, "message") is not { } message) return false;
        Assert.Equal(ulong.MaxValue, Field(envelope, "seq"));
        if (Field(Field(envelope, "sender"), "path") is string { Length: > 0 } sender)
            Assert.StartsWith("akka.tcp://raft@10.0.0.2:4053/", sender, StringComparison.Ordinal);
        if (Field(message, "serializerId") is 6)
            message = Field(SelectionEnvelope.ParseFrom((ByteString)Field(message, "message")!), "payload");
        var manifest = (ByteString)Field(message, "messageManifest")!;
        Assert.True(OfGateway.Contains((ulong)(int)Field(message, "serializerId")!, manifest.Span), Convert.ToHexString(frame));
        return true;
    }

    private static object? Field(object? message, string name) =>
        message is IMessage proto ? proto.Descriptor.FindFieldByName(name).Accessor.GetValue(proto) : null;

    private static MessageParser ParserOf(string type) => (MessageParser)typeof(RemoteSettings).Assembly
        .GetType($"Akka.Remote.Serialization.Proto.Msg.{type}")!.GetProperty("Parser")!.GetValue(null)!;
}
