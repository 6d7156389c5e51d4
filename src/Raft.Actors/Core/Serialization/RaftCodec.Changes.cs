using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages with which gateways copy changes.</summary>
internal static partial class RaftCodec
{
    private static GetChangesMessage ToProto(GetChanges m) =>
        new() { Cluster = m.Cluster.Value, Group = m.Group.Value, After = m.After.Value, Offset = m.Offset };

    private static GetChanges FromProto(GetChangesMessage p) =>
        new(new ClusterId(p.Cluster), new GroupId(p.Group), new LogIndex(p.After), p.Offset);

    private static ChangesPageMessage ToProto(ChangesPage m) =>
        new() { After = m.After.Value, UpTo = m.UpTo.Value, Data = UnsafeByteOperations.UnsafeWrap(m.Bytes) };

    private static ChangesPage FromProto(ChangesPageMessage p) => new(new LogIndex(p.After), new LogIndex(p.UpTo), p.Data.Memory);
}
