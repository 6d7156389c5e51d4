using System.Buffers.Binary;
using Google.Protobuf;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Snapshots in messages and events.</summary>
internal static partial class RaftCodec
{
    public static Point ToProto(LogPoint point) => new()
    {
        Index = point.Index.Value,
        Term = point.Term.Value,
        Time = point.Time.Ticks / TimeSpan.TicksPerMillisecond,
        Hash = ToProto(point.Hash),
    };

    public static LogPoint FromProto(Point? p) => p is null
        ? throw new FormatException("A snapshot's last entry is missing.")
        : new LogPoint(new LogIndex(p.Index), new Term(p.Term), EntriesCodec.ToTime(p.Time), Digest.Read(p.Hash.Span));

    private static ByteString ToProto(UInt128? hash)
    {
        if (hash is not { } value) return ByteString.Empty;
        var bytes = new byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, value);
        return UnsafeByteOperations.UnsafeWrap(bytes);
    }

    private static UInt128? Hash(ByteString bytes) => bytes.Length switch
    {
        0 => null,
        16 => BinaryPrimitives.ReadUInt128LittleEndian(bytes.Span),
        _ => throw new FormatException($"A snapshot's hash has {bytes.Length} bytes, not 16."),
    };

    private static TakeSnapshotMessage ToProto(TakeSnapshot m)
    {
        var proto = new TakeSnapshotMessage();
        if (m.Cluster is { } cluster) proto.Cluster = cluster.Value;
        return proto;
    }

    private static TakeSnapshot FromProto(TakeSnapshotMessage p) => new() { Cluster = ClusterOf(p.HasCluster, p.Cluster) };

    private static InstallSnapshotRpc ToProto(InstallSnapshot m) => new()
    {
        Rpc = Header(m),
        Last = ToProto(m.Last),
        Length = m.Members is null ? m.Length : 0,
        LengthWithMembers = m.Members is null ? 0 : m.Length,
        Offset = m.Offset,
        Data = UnsafeByteOperations.UnsafeWrap(m.Data),
        Part = m.Part,
        Round = m.Round,
        Incarnations = { m.Incarnations.Select(ToProto) },
        Members = ToProto(m.Members),
        Hash = ToProto(m.Hash),
        LateHash = ToProto(m.LateHash),
        Signature = ToProto(m.Signature),
    };

    private static InstallSnapshot FromProto(InstallSnapshotRpc p, Sender s)
    {
        var length = p.Members is null ? p.Length : p.LengthWithMembers;
        return new InstallSnapshot(
            s.Cluster, s.From, s.Term, FromProto(p.Last), length, p.Offset, p.Data.Memory, p.Part, p.Round)
        {
            Incarnations = Map(p.Incarnations, Incarnation),
            Members = FromProto(p.Members),
            Hash = Hash(p.Hash),
            LateHash = Hash(p.LateHash),
            Signature = FromProto(p.Signature),
        };
    }

    private static SnapshotReceivedRpc ToProto(SnapshotReceived m) =>
        new() { Rpc = Header(m), Index = m.Index.Value, Offset = m.Offset, Part = m.Part, Round = m.Round };

    private static SnapshotReceived FromProto(SnapshotReceivedRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, new LogIndex(p.Index), p.Offset, p.Part, p.Round);

    private static RequestStateRpc ToProto(RequestState m) => new()
    {
        Rpc = Header(m),
        Start = ToProto(m.Start),
        Committed = ToProto(m.Committed),
        Needed = m.Needed.Value,
        Ahead = m.Ahead is { } ahead ? ToProto(ahead) : null,
    };

    private static RequestState FromProto(RequestStateRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, FromProto(p.Start), FromProto(p.Committed), new LogIndex(p.Needed))
        {
            Ahead = p.Ahead is null ? null : FromProto(p.Ahead),
        };

    private static RequestCommittedRpc ToProto(RequestCommitted m) => new() { Rpc = Header(m), After = m.After.Value };

    private static RequestCommitted FromProto(RequestCommittedRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, new LogIndex(p.After));

    private static EntriesLentRpc ToProto(EntriesLent m) => new() { Rpc = Header(m), Append = ToProto(m.Append) };

    private static EntriesLent FromProto(EntriesLentRpc p) =>
        new(FromProto(p.Append ?? throw new FormatException("The entries are missing."), new Sender(p.Append.Rpc)) with
        {
            Journal = Journal(p.Append.Rpc),
        });

    private static StateLentRpc ToProto(StateLent m) => new() { Rpc = Header(m), Part = ToProto(m.Part) };

    private static StateLent FromProto(StateLentRpc p, Sender s) =>
        new(s.Term, FromProto(p.Part ?? throw new FormatException("The part is missing."), new Sender(p.Part.Rpc)) with
        {
            Journal = Journal(p.Part.Rpc),
        });

    private static SnapshotTakenMessage ToProto(SnapshotTaken m) =>
        new() { NodeId = m.NodeId.Value, Index = m.Index.Value, Bytes = m.Bytes };

    private static SnapshotTaken FromProto(SnapshotTakenMessage p) =>
        new(new NodeId(p.NodeId), new LogIndex(p.Index), p.Bytes);

    private static SnapshotRefusedMessage ToProto(SnapshotRefused m) => new() { Reason = m.Reason };

    private static SnapshotRefused FromProto(SnapshotRefusedMessage p) => new(p.Reason);

    private static ReadSnapshotMessage ToProto(ReadSnapshot m)
    {
        var proto = new ReadSnapshotMessage { Index = m.Index.Value, Offset = m.Offset };
        if (m.Cluster is { } cluster) proto.Cluster = cluster.Value;
        return proto;
    }

    private static ReadSnapshot FromProto(ReadSnapshotMessage p) =>
        new(new LogIndex(p.Index), p.Offset) { Cluster = ClusterOf(p.HasCluster, p.Cluster) };

    private static SnapshotBytesMessage ToProto(SnapshotBytes m) => new()
    {
        NodeId = m.NodeId.Value,
        Cluster = m.Cluster.Value,
        Last = ToProto(m.Last),
        Length = m.Length,
        Hash = ToProto((UInt128?)m.Hash),
        Data = UnsafeByteOperations.UnsafeWrap(m.Bytes),
        Signature = ToProto(m.Signature),
        JournalCluster = m.JournalCluster?.Value ?? "",
    };

    private static SnapshotBytes FromProto(SnapshotBytesMessage p) => new(
        new NodeId(p.NodeId),
        new ClusterId(p.Cluster),
        FromProto(p.Last),
        p.Length,
        Hash(p.Hash) ?? throw new FormatException("A snapshot's hash is missing."),
        p.Data.Memory)
    {
        Signature = FromProto(p.Signature),
        JournalCluster = p.JournalCluster.Length == 0 ? null : ClusterId.Parse(p.JournalCluster),
    };

    private static HoldEffectsMessage ToProto(HoldEffects m) =>
        new() { Holder = m.Holder, Milliseconds = m.Milliseconds, Freezes = m.Freezes };

    private static HoldEffects FromProto(HoldEffectsMessage p) => new(p.Holder, p.Milliseconds) { Freezes = p.Freezes };

    private static EffectsHeldMessage ToProto(EffectsHeld m) =>
        new() { WasHeld = m.WasHeld, CoversCalls = m.CoversCalls, Obstacle = m.Obstacle, WaitMilliseconds = m.WaitMilliseconds };

    private static EffectsHeld FromProto(EffectsHeldMessage p) =>
        new(p.WasHeld) { CoversCalls = p.CoversCalls, Obstacle = p.Obstacle, WaitMilliseconds = p.WaitMilliseconds };

    private static SnapshotPartSavedEvent ToProto(SnapshotPartSaved e) =>
        new() { Index = e.Index.Value, Offset = e.Offset, Bytes = UnsafeByteOperations.UnsafeWrap(e.Bytes) };

    private static SnapshotPartSaved FromProto(SnapshotPartSavedEvent p) =>
        new(new LogIndex(p.Index), p.Offset, p.Bytes.Memory);

    private static SnapshotEntriesSavedEvent ToProto(SnapshotEntriesSaved e) =>
        new() { Index = e.Index.Value, Entries = EntriesCodec.Encode(e.Entries) };

    private static SnapshotEntriesSaved FromProto(SnapshotEntriesSavedEvent p) =>
        new(new LogIndex(p.Index), EntriesCodec.Decode(p.Entries));

    private static SnapshotSavedEvent ToProto(SnapshotSaved e)
    {
        var proto = new SnapshotSavedEvent
        {
            Formed = ToProto(e.Formed),
            Self = e.Self is null ? null : ToProto(e.Self),
            Term = e.Term.Value,
            Last = ToProto(e.Last),
            Bytes = e.Bytes,
            Start = ToProto(e.Start),
            Entries = EntriesCodec.Encode(e.Entries),
            Incarnations = { e.Incarnations.Select(ToProto) },
            AwaitsReadmission = e.AwaitsReadmission,
            Hash = ToProto(e.Hash),
            Signature = ToProto(e.Signature),
            Head = ToProto(e.Head),
            Store = (ulong)e.Store,
            IsBase = e.IsBase,
            IsRestoredAlone = e.IsRestoredAlone,
        };
        if (e.VotedFor is { } votedFor) proto.VotedFor = votedFor.Value;
        if (e.Kept is { } kept) proto.Kept = kept;
        return proto;
    }

    private static SnapshotSaved FromProto(SnapshotSavedEvent p) => new(
        FromProto(p.Formed ?? throw new FormatException("A snapshot's cluster is missing.")),
        p.Self is null ? null : Incarnation(p.Self),
        new Term(p.Term),
        p.HasVotedFor ? new NodeId(p.VotedFor) : null,
        FromProto(p.Last),
        p.Bytes,
        FromProto(p.Start),
        EntriesCodec.Decode(p.Entries))
    {
        Kept = p.HasKept ? p.Kept : null,
        Hash = Hash(p.Hash),
        Incarnations = Map(p.Incarnations, Incarnation),
        AwaitsReadmission = p.AwaitsReadmission,
        Signature = FromProto(p.Signature),
        Head = FromProto(p.Head),
        Store = (long)p.Store,
        IsBase = p.IsBase,
        IsRestoredAlone = p.IsRestoredAlone,
    };
}
