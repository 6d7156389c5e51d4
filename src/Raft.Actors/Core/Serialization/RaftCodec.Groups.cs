using Akka.Actor;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages of several groups in one.</summary>
internal static partial class RaftCodec
{
    private static RpcBatchMessage ToProto(RpcBatch m) => new()
    {
        Messages = { m.Messages.Select(ToProto) },
        IsUrgent = m.IsUrgent,
        ClientMessages = { m.ClientMessages.Select(ToProto) },
    };

    private static RpcBatch FromProto(RpcBatchMessage p) =>
        new(Map(p.Messages, FromProto)) { IsUrgent = p.IsUrgent, ClientMessages = Map(p.ClientMessages, FromProto) };

    private static ClientMessageMessage ToProto(ClientMessage m) => new()
    {
        From = m.From.Name,
        FromUid = m.From.Uid,
        To = m.To.Name,
        ToUid = m.To.Uid,
        Manifest = Manifest(m.Message),
        Message = ToProto(m.Message).ToByteString(),
    };

    private static ClientMessage FromProto(ClientMessageMessage p) =>
        ByManifest.TryGetValue(p.Manifest, out var format) && ClientMessage.Carries(format.Type)
            ? new ClientMessage(NameOf(p.From, p.FromUid), NameOf(p.To, p.ToUid), format.Decode(p.Message.Span))
            : throw new FormatException($"'{p.Manifest}' is not a message between a client and a node.");

    private static ActorName NameOf(string name, long uid) => ActorPath.IsValidPathElement(name)
        ? new ActorName(name, uid)
        : throw new FormatException("A message between a client and a node names an actor that can't exist.");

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
