using System.Text;
using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Raft.Programs.Hosting;

namespace Raft.Programs.Tests.Remoting;

/// <summary>Frames of Akka.Remote as a hostile peer would write them.</summary>
internal static class Frames
{
    public const int RaftSerializer = 1414550;
    public const string OwnSender = "akka.tcp://raft@10.0.0.2:4053/user/a";

    public static Address Origin { get; } = new("tcp", "raft", "10.0.0.2", 4053);

    public static AcceptedMessages Accepted(PeerKind kind) =>
        new(Hocon.Load("common.conf").GetConfig("akka.remote.dot-netty.tcp"), kind);

    public static byte[] Handshake(string host, int port, string system = "raft")
    {
        byte[] address = [.. Field(1, system), .. Field(2, host), .. Number(3, port), .. Field(4, "tcp")];
        return Field(2, [.. Number(1, 1), .. Field(2, [.. Field(1, address), 0x11, .. BitConverter.GetBytes(7L)])]);
    }

    public static byte[] Quarantine() => Field(2, Number(1, 5));

    public static byte[] Message(int serializer, string manifest, byte[]? bytes = null) =>
        [.. Field(1, bytes ?? [1]), .. Number(2, serializer), .. Field(3, manifest)];

    public static byte[] Selection(byte[] message, string manifest = "") => Message(6, manifest, Field(1, message));

    public static byte[] Frame(byte[] message, string sender = OwnSender, long sequence = -1) => Field(1, Field(
        2, [.. Field(2, message), .. Field(4, Field(1, sender)), 0x29, .. BitConverter.GetBytes(sequence)]));

    /// <summary>A frame that is forwarded in the name of a third process.</summary>
    public static byte[] Forwarded(string path, byte[] message) => Field(1, Field(2,
    [
        .. Field(1, Field(1, $"akka.tcp://raft@10.0.0.1:4053{path}")), .. Field(2, message),
        .. Field(4, Field(1, "akka.tcp://raft@10.0.0.3:4053/user/a")), 0x29, .. BitConverter.GetBytes(-1L),
    ]));

    public static byte[] Selection(string path, byte[] message) => Message(6, "",
    [
        .. Field(1, message),
        .. path.Split('/', StringSplitOptions.RemoveEmptyEntries).SelectMany(step =>
            Field(2, [.. Number(1, step == ".." ? 1 : step.AsSpan().ContainsAny('*', '?') ? 3 : 2), .. Field(2, step)])),
    ]);

    private static byte[] Field(int field, string text) => Field(field, Encoding.UTF8.GetBytes(text));

    private static byte[] Field(int field, byte[] bytes) => [(byte)((field << 3) | 2), .. Varint(bytes.Length), .. bytes];

    private static byte[] Number(int field, int value) => [(byte)(field << 3), .. Varint(value)];

    private static byte[] Varint(int value)
    {
        var bytes = new byte[CodedOutputStream.ComputeInt32Size(value)];
        using var output = new CodedOutputStream(bytes);
        output.WriteInt32(value);
        return bytes;
    }
}
