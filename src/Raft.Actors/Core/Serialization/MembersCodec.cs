using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Encodes the members of a cluster, in the entry that changes them and in messages.</summary>
internal static class MembersCodec
{
    /// <summary>Returns the bytes of an entry that names these members.</summary>
    public static ReadOnlyMemory<byte> Encode(ClusterConfiguration members) => ToProto(members).ToByteArray();

    /// <summary>Reads an entry.</summary>
    /// <returns>Null if the bytes name no valid members.</returns>
    public static ClusterConfiguration? Decode(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return FromProto(Members.Parser.ParseFrom(bytes.Span));
        }
        catch (Exception invalid) when (invalid is InvalidProtocolBufferException or FormatException)
        {
            return null;
        }
    }

    public static Members ToProto(ClusterConfiguration members) => new()
    {
        Voters = { members.Voters.Select(ToProto) },
        Outgoing = { members.Outgoing.Select(ToProto) },
        Learners = { members.Learners.Select(ToProto) },
        Removed = { members.Removed.Select(node => node.Value) },
    };

    /// <exception cref="FormatException">There is no voter, or a member is invalid.</exception>
    public static ClusterConfiguration FromProto(Members proto)
    {
        var members = new ClusterConfiguration(
            [.. proto.Voters.Select(FromProto)], [.. proto.Outgoing.Select(FromProto)], [.. proto.Learners.Select(FromProto)])
        {
            Removed = [.. proto.Removed.Select(node => new NodeId(node))],
        };
        return members.Voters.Count > 0 && members.All.All(m => NameRule.IsValid(m.Node.Value) && m.Journal >= 0)
            ? members
            : throw new FormatException("The members are invalid.");
    }

    private static NamedMember ToProto(ConfiguredMember member)
    {
        var proto = new NamedMember
        {
            Node = member.Node.Value,
            Journal = member.Journal,
            Address = member.Address,
            WillVote = member.WillVote,
            IsSpare = member.IsSpare,
        };
        if (member.Replaces is { } replaced) proto.Replaces = replaced.Value;
        return proto;
    }

    private static ConfiguredMember FromProto(NamedMember p) => new(new NodeId(p.Node), p.Journal, p.Address)
    {
        WillVote = p.WillVote,
        Replaces = p.HasReplaces ? new NodeId(p.Replaces) : null,
        IsSpare = p.IsSpare,
    };
}
