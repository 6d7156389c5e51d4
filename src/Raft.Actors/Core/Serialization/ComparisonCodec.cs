using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Encodes what heartbeats and their answers carry to compare the replicas.</summary>
internal static class ComparisonCodec
{
    public static ComparisonMessage? ToProto(Comparison? m) => m is null
        ? null
        : new ComparisonMessage { Index = m.Index.Value, Reports = { m.Reports.Select(Encode) }, AgreedAt = m.AgreedAt.Value };

    public static Comparison? FromProto(ComparisonMessage? p) =>
        p is null ? null : new Comparison(new LogIndex(p.Index), [.. p.Reports.Select(Decode)], new LogIndex(p.AgreedAt));

    public static ReplicaReportMessage? ToProto(ReplicaReport? m) => m is null ? null : Encode(m);

    public static ReplicaReport? FromProto(ReplicaReportMessage? p) => p is null ? null : Decode(p);

    private static ReplicaReportMessage Encode(ReplicaReport m) => new()
    {
        Node = m.Node.Value,
        Index = m.Fingerprint.Index.Value,
        Version = m.Fingerprint.Version,
        Origin = m.Fingerprint.Origin.Value,
        Results = m.Fingerprint.Results,
        Skips = m.Fingerprint.Skips,
        StateIndex = m.Fingerprint.Plain().StateIndex.Value,
        State = m.Fingerprint.Plain().State,
        RowsIndex = m.Fingerprint.Rows().Index,
        Rows = m.Fingerprint.Rows().Hash,
        TypedIndex = m.Fingerprint.Typed().Index,
        Typed = m.Fingerprint.Typed().Hash,
        Build = m.Fingerprint.Build,
        HasAlarm = m.HasAlarm,
        RecentAfter = m.Recent.After.Value,
        Recent = m.Recent.Hash,
        IsDisputed = m.IsDisputed,
    };

    private static ReplicaReport Decode(ReplicaReportMessage p) => new(
        new NodeId(p.Node),
        new Fingerprint(
            new LogIndex(p.Index), p.Version, new LogIndex(p.Origin), p.Results, p.Skips, new LogIndex(p.StateIndex), p.State)
            .WithRows(p.RowsIndex, p.Rows).WithTyped(p.TypedIndex, p.Typed, p.Build),
        p.HasAlarm)
    {
        Recent = new RecentResults(new LogIndex(p.RecentAfter), p.Recent),
        IsDisputed = p.IsDisputed,
    };
}
