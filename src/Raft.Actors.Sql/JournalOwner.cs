using System.Data.Common;
using Raft.Actors.Backups;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Sql;

/// <summary>Whose a journal is. Its name is ambiguous, so its newest event that names group and node decides.</summary>
/// <param name="Name">Its persistence id.</param>
/// <param name="Journal">Its group; null if no whole event says so.</param>
/// <param name="Node">Its node; null if no whole event says so.</param>
internal sealed record JournalOwner(string Name, GroupJournal? Journal, NodeId? Node)
{
    /// <summary>The manifests of such events, as a list in SQL.</summary>
    public static readonly string Manifests = string.Join(
        ", ",
        RaftCodec.ManifestsOf(typeof(ClusterFormed), typeof(JournalBegun), typeof(SnapshotSaved)).Select(one => $"'{one}'"));

    /// <summary>Its cluster; null if it has none yet.</summary>
    public ClusterId? Cluster { get; private init; }

    /// <summary>Reads a row with the name of a journal, and the manifest and the bytes of that event if it has one.</summary>
    public static JournalOwner Of(DbDataReader row)
    {
        var name = row.GetString(0);
        var e = row.IsDBNull(1) ? null : EventOf(row.GetString(1), row.GetFieldValue<byte[]>(2));
        ClusterId? cluster = name.Split('/') is [var first, _, _] ? new ClusterId(first) : null;
        return (e is SnapshotSaved saved ? saved.Formed : e) switch
        {
            ClusterFormed formed => new(name, new GroupJournal(formed.Group, cluster), formed.Node) { Cluster = formed.Cluster },
            JournalBegun begun => new(name, new GroupJournal(begun.Group, cluster), begun.Self.Node),
            _ => new(name, Journal: null, Node: null),
        };
    }

    private static object? EventOf(string manifest, byte[] bytes) =>
        RaftSerializer.FindDamage(bytes, manifest) is null ? RaftCodec.Decode(bytes.AsSpan(sizeof(uint)), manifest) : null;
}
