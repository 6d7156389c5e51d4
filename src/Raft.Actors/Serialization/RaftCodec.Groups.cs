using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages of several groups in one.</summary>
internal static partial class RaftCodec
{
    private static RpcBatchMessage ToProto(RpcBatch m) =>
        new() { Messages = { m.Messages.Select(ToProto) }, IsUrgent = m.IsUrgent };

    private static RpcBatch FromProto(RpcBatchMessage p) => new([.. p.Messages.Select(FromProto)]) { IsUrgent = p.IsUrgent };

    private static GroupMessageMessage ToProto(GroupMessage m) => new()
    {
        Group = m.Group.Value,
        Manifest = Manifest(m.Message),
        Message = ToProto((object)m.Message).ToByteString(),
    };

    /// <summary>Checks the type before it decodes: batches within batches could overflow the stack.</summary>
    private static GroupMessage FromProto(GroupMessageMessage p) =>
        ByManifest.TryGetValue(p.Manifest, out var format) && format.Type.IsAssignableTo(typeof(RaftRpc))
            ? new GroupMessage(new GroupId(p.Group), (RaftRpc)format.Decode(p.Message.Span))
            : throw new FormatException($"'{p.Manifest}' is not a message between nodes.");
}
