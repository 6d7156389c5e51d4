using System.Net;
using System.Net.Sockets;
using Raft.Actors.Remote.Tcp;
using Xunit;

namespace Raft.Programs.Tests.Remoting;

/// <summary>Over a real connection whose other end reads when the test says so.</summary>
public sealed class FrameWriterTests : IDisposable
{
    private const int MessageBytes = 256 * 1024;

    private readonly Socket _sender = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _receiver;
    private bool _isClosed;

    public FrameWriterTests()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        _sender.Connect(listener.LocalEndPoint!);
        _receiver = listener.Accept();
    }

    public void Dispose()
    {
        _sender.Dispose();
        _receiver.Dispose();
    }

    [Fact]
    public void A_peer_that_does_not_read_blocks_no_caller_and_gets_every_accepted_message_in_order_later()
    {
        var writer = new FrameWriter(new NetworkStream(_sender), () => _isClosed = true);
        var accepted = 0;
        while (writer.Write(Message(accepted))) accepted++;

        var reader = new FrameReader(MessageBytes);
        var received = new List<byte[]>();
        var buffer = new byte[64 * 1024];
        while (received.Count < accepted) reader.Read(buffer.AsSpan(0, _receiver.Receive(buffer)), received.Add);

        Assert.Equal(Enumerable.Range(0, accepted).Select(i => (byte)i), received.Select(message => message[0]));
        Assert.All(received, message => Assert.Equal(MessageBytes, message.Length));
        Assert.False(_isClosed);
    }

    [Fact]
    public void A_broken_connection_refuses_only_messages_that_it_has_not_begun_to_send()
    {
        var writer = new FrameWriter(new NetworkStream(_sender), () => { });
        _sender.Dispose();

        Assert.Equal((true, false), (writer.Write([1]), writer.Write([2])));
    }

    private static byte[] Message(int number)
    {
        var message = new byte[MessageBytes];
        message[0] = (byte)number;
        return message;
    }
}
