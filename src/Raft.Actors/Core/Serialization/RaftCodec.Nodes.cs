using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages between nodes.</summary>
internal static partial class RaftCodec
{
    private static Rpc Header(RaftRpc rpc) => new()
    {
        Cluster = rpc.Cluster.Value,
        From = rpc.From.Value,
        Term = rpc.Term.Value,
        Journal = rpc.Journal.Number,
        Position = rpc.Journal.Position,
        AwaitsReadmission = rpc.Journal.AwaitsReadmission,
        RecoveryNumber = rpc.Journal.RecoveryNumber,
    };

    private static RequestVoteRpc ToProto(RequestVote m) => new()
    {
        Rpc = Header(m),
        LastLogIndex = m.LastLogIndex.Value,
        LastLogTerm = m.LastLogTerm.Value,
        IsTransfer = m.IsTransfer,
    };

    private static RequestVote FromProto(RequestVoteRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, new LogIndex(p.LastLogIndex), new Term(p.LastLogTerm), p.IsTransfer);

    private static VoteGrantedRpc ToProto(VoteGranted m) => new() { Rpc = Header(m) };

    private static VoteGranted FromProto(VoteGrantedRpc p, Sender s) => new(s.Cluster, s.From, s.Term);

    private static VoteDeniedRpc ToProto(VoteDenied m) => new() { Rpc = Header(m), Reason = (int)m.Reason };

    private static VoteDenied FromProto(VoteDeniedRpc p, Sender s) => new(s.Cluster, s.From, s.Term, (VoteDenial)p.Reason);

    private static AppendEntriesRpc ToProto(AppendEntries m) => new()
    {
        Rpc = Header(m),
        PreviousIndex = m.PreviousIndex.Value,
        PreviousTerm = m.PreviousTerm.Value,
        Entries = EntriesCodec.Encode(m.Entries),
        LeaderCommit = m.LeaderCommit.Value,
        Round = m.Round,
        Traces = { m.Traces.Select(ToProto) },
        Head = ToProto(m.Head),
        HasChangedMembers = m.HasChangedMembers,
        Comparison = ComparisonCodec.ToProto(m.Comparison),
        MembersVersion = m.MembersVersion,
        MembersKeepKeys = m.MembersKeepKeys,
        HibernationEpoch = m.HibernationEpoch,
    };

    private static Trace ToProto(EntryTrace trace) =>
        new() { Index = trace.Index.Value, Parent = trace.Parent.Value };

    private static AppendEntries FromProto(AppendEntriesRpc p, Sender s) => new(
        s.Cluster, s.From, s.Term,
        new LogIndex(p.PreviousIndex),
        new Term(p.PreviousTerm),
        EntriesCodec.Decode(p.Entries),
        new LogIndex(p.LeaderCommit),
        p.Round)
    {
        Traces = Map(p.Traces, trace => new EntryTrace(new LogIndex(trace.Index), new TraceParent(trace.Parent))),
        Head = FromProto(p.Head),
        HasChangedMembers = p.HasChangedMembers,
        Comparison = ComparisonCodec.FromProto(p.Comparison),
        MembersVersion = p.MembersVersion,
        MembersKeepKeys = p.MembersKeepKeys,
        HibernationEpoch = p.HibernationEpoch,
    };

    private static AppendAcceptedRpc ToProto(AppendAccepted m) => new()
    {
        Rpc = Header(m),
        MatchIndex = m.MatchIndex.Value,
        Round = m.Round,
        Preference = (int)m.Preference,
        ReadsMembers = m.Features is not null,
        ReadsDecisions = m.Features?.Has(Features.Decisions) == true,
        ReadsMoves = m.Features?.Has(Features.Moves) == true,
        ReadsKeyLifetime = m.Features?.Has(Features.KeyLifetime) == true,
        MachineVersion = m.Features?.Version ?? 0,
        KeepsLeaderTicks = m.KeepsLeaderFor.Ticks,
        Report = ComparisonCodec.ToProto(m.Report),
        NeedsStateAt = m.NeedsStateAt?.Value ?? 0,
        HibernationEpoch = m.HibernationEpoch,
    };

    private static AppendAccepted FromProto(AppendAcceptedRpc p, Sender s)
    {
        var flags = (p.ReadsDecisions ? Features.Decisions : Features.None) | (p.ReadsMoves ? Features.Moves : Features.None)
            | (p.ReadsKeyLifetime ? Features.KeyLifetime : Features.None);
        return new AppendAccepted(
            s.Cluster, s.From, s.Term, new LogIndex(p.MatchIndex), p.Round, (LeadershipPreference)p.Preference)
        {
            Features = p.ReadsMembers ? new FeatureSet(flags, p.MachineVersion) : null,
            KeepsLeaderFor = new TimeSpan(p.KeepsLeaderTicks),
            Report = ComparisonCodec.FromProto(p.Report),
            NeedsStateAt = p.NeedsStateAt > 0 ? new LogIndex(p.NeedsStateAt) : null,
            HibernationEpoch = p.HibernationEpoch,
        };
    }

    private static AppendRejectedRpc ToProto(AppendRejected m)
    {
        var proto = new AppendRejectedRpc
        {
            Rpc = Header(m),
            RejectedIndex = m.RejectedIndex.Value,
            ConflictIndex = m.ConflictIndex.Value,
            Round = m.Round,
        };
        if (m.ConflictTerm is { } term) proto.ConflictTerm = term.Value;
        return proto;
    }

    private static AppendRejected FromProto(AppendRejectedRpc p, Sender s) => new(
        s.Cluster, s.From, s.Term,
        new LogIndex(p.RejectedIndex),
        p.HasConflictTerm ? new Term(p.ConflictTerm) : null,
        new LogIndex(p.ConflictIndex),
        p.Round);

    private static AppendOutdatedRpc ToProto(AppendOutdated m) => new() { Rpc = Header(m) };

    private static AppendOutdated FromProto(AppendOutdatedRpc p, Sender s) => new(s.Cluster, s.From, s.Term);

    private static RpcRefusedRpc ToProto(RpcRefused m) => new()
    {
        Rpc = Header(m),
        Reason = m.Reason,
        IsRemoved = m.IsRemoved,
        IsAlone = m.IsAlone,
        HasSeveralVoters = m.HasSeveralVoters,
    };

    private static RpcRefused FromProto(RpcRefusedRpc p, Sender s) => new(s.Cluster, s.From, s.Term, p.Reason)
    {
        IsRemoved = p.IsRemoved,
        IsAlone = p.IsAlone,
        HasSeveralVoters = p.HasSeveralVoters,
    };

    /// <summary>The header of an RPC that has arrived.</summary>
    private readonly struct Sender(Rpc? rpc)
    {
        public ClusterId Cluster => new(Known.Cluster);

        public NodeId From => new(Known.From);

        public Term Term => new(Known.Term);

        private Rpc Known => rpc ?? throw new FormatException("The message has no sender.");
    }
}
