using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>Tells the receivers of awaited commands that they may forget their answers.</summary>
internal static class Releases
{
    /// <summary>Returns a release that follows the first receiver. Its group passes on what belongs to another one.</summary>
    public static Call ToOtherGroup(IReadOnlyList<ReleasedCall> calls)
    {
        var (kind, name) = ActorKey.Parse(calls[0].Actor);
        var ids = calls.Where(call => !call.IsDoubtful).Select(call => call.Id).DefaultIfEmpty(ByteString.Empty);
        return new Call { Kind = kind, Name = name, Releases = { calls }, Released = { ids } };
    }
}
