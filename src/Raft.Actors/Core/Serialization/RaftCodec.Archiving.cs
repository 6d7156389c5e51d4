using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;


/// <summary>The messages by which the archive reads the logs.</summary>
internal static partial class RaftCodec
{
    private static BackupStatusMessage? ToProto(BackupStatus? m) => m is null ? null : new()
    {
        Address = m.Address,
        Age = (long)m.Age.TotalMilliseconds,
        Oldest = m.Oldest?.ToUnixTimeMilliseconds() ?? 0,
        Problem = m.Problem ?? "",
        Warning = m.Warning ?? "",
    };

    private static BackupStatus? FromProto(BackupStatusMessage? p) => p is null ? null : new(
        p.Address,
        EntriesCodec.ToTime(Math.Clamp(p.Age, 0, long.MaxValue >> 20)),
        DateOf(p.Oldest),
        p.Problem.Length > 0 ? p.Problem : null)
    {
        Warning = p.Warning.Length > 0 ? p.Warning : null,
    };

    private static DateTimeOffset? DateOf(long date) =>
        date is > 0 and < long.MaxValue >> 20 ? DateTimeOffset.FromUnixTimeMilliseconds(date) : null;

    public static HistoryNameMessage? ToProto(HistoryName? m) => m is null ? null : new() { Number = m.Number, Began = m.Began };

    public static HistoryName? FromProto(HistoryNameMessage? p) => p is null ? null : new(p.Number, p.Began);

    public static RestoreOriginMessage? ToProto(RestoreOrigin? m) =>
        m is null ? null : new() { History = ToProto(m.History), Segment = m.Segment, Date = m.Date };

    public static RestoreOrigin? FromProto(RestoreOriginMessage? p) =>
        FromProto(p?.History) is { } history ? new(history, p!.Segment, p.Date) : null;

    private static GetCommitPositionMessage ToProto(GetCommitPosition m) => new()
    {
        Hold = m.HoldMilliseconds,
        Archived = m.Archived.Value,
        Status = ToProto(m.Status),
        History = ToProto(m.History),
        Keep = (long)m.Keep.TotalMilliseconds,
        UnchangedAt = m.UnchangedAt?.ToUnixTimeMilliseconds() ?? 0,
        Tags = { m.Tags },
    };

    private static GetCommitPosition FromProto(GetCommitPositionMessage p) => new(p.Hold)
    {
        Archived = new LogIndex(p.Archived),
        Status = FromProto(p.Status),
        History = FromProto(p.History),
        Keep = EntriesCodec.ToTime(Math.Clamp(p.Keep, 0, long.MaxValue >> 20)),
        UnchangedAt = DateOf(p.UnchangedAt),
        Tags = p.Tags.ToArray(),
    };

    private static CommitPositionMessage ToProto(CommitPosition m) => new()
    {
        NodeId = m.NodeId.Value,
        Cluster = m.Cluster.Value,
        Term = m.Term.Value,
        Last = m.Last is { } last ? ToProto(last) : null,
        IsArchived = m.IsArchived,
        HasBackupKey = m.HasBackupKey,
        AwaitsFormat = m.AwaitsFormat,
        HasEntries = m.HasEntries,
        AwaitsReadmission = m.AwaitsReadmission,
        HasDiverged = m.HasDiverged,
        Tags = { m.Tags },
        Voters = { m.Voters.Select(ToProto) },
        Outgoing = { m.Outgoing.Select(ToProto) },
        Receipt = ToProto(m.Receipt),
        ApplyBuild = m.ApplyBuild,
        RestorableAge = (long?)m.RestorableAge?.TotalMilliseconds + 1 ?? 0,
    };

    private static CommitPosition FromProto(CommitPositionMessage p) =>
        new(new NodeId(p.NodeId), new ClusterId(p.Cluster), new Term(p.Term), p.Last is null ? null : FromProto(p.Last))
        {
            IsArchived = p.IsArchived,
            HasBackupKey = p.HasBackupKey,
            AwaitsFormat = p.AwaitsFormat,
            HasEntries = p.HasEntries,
            AwaitsReadmission = p.AwaitsReadmission,
            HasDiverged = p.HasDiverged,
            Tags = p.Tags.ToArray(),
            Voters = Map(p.Voters, Incarnation),
            Outgoing = Map(p.Outgoing, Incarnation),
            Receipt = FromProto(p.Receipt),
            ApplyBuild = p.ApplyBuild,
            RestorableAge = p.RestorableAge is > 0 and < long.MaxValue >> 20 ? EntriesCodec.ToTime(p.RestorableAge - 1) : null,
        };

    private static ReadCommittedMessage ToProto(ReadCommitted m) =>
        new() { After = m.After.Value, To = m.To.Value, Cluster = m.Cluster?.Value ?? "" };

    private static ReadCommitted FromProto(ReadCommittedMessage p) =>
        new(new LogIndex(p.After), new LogIndex(p.To)) { Cluster = ClusterOf(p.Cluster.Length > 0, p.Cluster) };

    private static CommittedEntriesMessage ToProto(CommittedEntries m) =>
        new() { Previous = m.Previous is { } previous ? ToProto(previous) : null, Entries = EntriesCodec.Encode(m.Entries) };

    private static CommittedEntries FromProto(CommittedEntriesMessage p) =>
        new(p.Previous is null ? null : FromProto(p.Previous), EntriesCodec.Decode(p.Entries));
}
