using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Serialization;

/// <summary>Samples with the fields that later versions added.</summary>
internal static partial class Samples
{
    /// <summary>Puts the histories, the warnings of backups and the addresses of members before the earlier samples.</summary>
    private static object[] WithHistories(IReadOnlyList<object> earlier)
    {
        var (status, history) = (earlier.OfType<NodeStatus>().First(), new HistoryName(2, Began: 5));
        var backup = status.Backup! with { Warning = "It is shared." };
        return
        [
            earlier.OfType<CommitPosition>().First() with { RestorableAge = 3 * Second, HasBackupKey = true },
            earlier.OfType<RequestReadIndex>().First() with { Holder = 5 },
            earlier.OfType<ReadIndexGranted>().First() with { Lease = Second / 4 },
            new LeaseReceipt(Cluster, N2, Term7, Holder: 5, new LogIndex(300)) { Journal = Journal with { RecoveryNumber = 9 } },
            new RevokeLease(Cluster, N1, Term7, Holder: 5) { Journal = Journal with { RecoveryNumber = 9 } },
            earlier.OfType<ClusterExists>().First() with { Addresses = [new(N1, "h:1")] },
            new RestoreContinued(new LogIndex(900), new Term(80)),
            new RestoreCompleted(IndexFloor: 300, TermFloor: 7) { Origin = new(history, Segment: 4, Date: 9) },
            earlier.OfType<GetCommitPosition>().First() with
            {
                History = history,
                Keep = Second,
                Status = backup,
                UnchangedAt = DateTimeOffset.UnixEpoch + Second,
            },
            status with { Backup = backup },
            earlier.OfType<CommitPosition>().First() with { RestorableAge = 3 * Second },
            .. earlier,
        ];
    }

    /// <summary>Puts failing work, a log of JSON, a lone restore and a release before the earlier samples.</summary>
    private static object[] WithRelease(IReadOnlyList<object> earlier) =>
    [
        earlier.OfType<NodeStatus>().First() with { LeaderWorkAlarm = "It fails." },
        earlier.OfType<LogPage>().First() with { HasJsonCommands = true },
        earlier.OfType<SnapshotSaved>().First() with { IsRestoredAlone = true },
        earlier.OfType<LinkProbe>().First() with { Release = 6 },
        .. earlier,
    ];

    /// <summary>What the owners and the lifetime of idempotency keys add, before the earlier samples.</summary>
    private static object[] WithKeyLifetime(IReadOnlyList<object> earlier)
    {
        T First<T>() => earlier.OfType<T>().First();
        var owned = new Proposal(7, new byte[1]) { Origin = new KeyedCommand(new IdempotencyKey("k") { Owner = "ann" }) };
        return
        [
            First<Propose>() with { Proposals = [.. First<Propose>().Proposals, owned] },
            First<AppendEntries>() with { MembersKeepKeys = true },
            First<EntriesLent>() with { Append = First<EntriesLent>().Append with { MembersKeepKeys = true } },
            First<AppendAccepted>() with { Features = new(Features.KeyLifetime, 2) },
            .. earlier,
        ];
    }

    /// <summary>Puts a dispute, the hash of a typed state, a build and an omitted group before the earlier samples.</summary>
    private static object[] WithDispute(IReadOnlyList<object> earlier)
    {
        T First<T>() => earlier.OfType<T>().First();
        var (append, former) = (First<AppendEntries>(), First<AppendAccepted>().Report!);
        var report = former with
        {
            Fingerprint = former.Fingerprint with { Build = 6 },
            Recent = new(new LogIndex(290), 7),
            IsDisputed = true,
        };
        var comparison = append.Comparison! with { Reports = [report] };
        return
        [
            append with { Comparison = comparison },
            First<EntriesLent>() with { Append = First<EntriesLent>().Append with { Comparison = comparison } },
            First<AppendAccepted>() with { Report = report },
            First<JournalBegun>() with { IsLeftOut = true },
            First<CommitPosition>() with { ApplyBuild = 8 },
            .. earlier,
        ];
    }

    /// <summary>Puts the samples of lending a state, and of naming a recovery's successor, before the earlier ones.</summary>
    private static object[] WithLending(IReadOnlyList<object> earlier)
    {
        T First<T>() => earlier.OfType<T>().First();
        var (append, part, successor) = (First<AppendEntries>(), First<InstallSnapshot>(), new ClusterId("c-2"));
        var formed = First<ClusterFormed>() with { Successor = successor };
        var backup = new BackupStatus("s3://shop", TimeSpan.FromSeconds(3), DateTimeOffset.UnixEpoch.AddDays(1), "It is full.");
        var near = First<ClientQuery>() with { Queries = [First<ClientQuery>().Queries[0] with { HasAlternative = true }] };
        RaftRpc Sent(RaftRpc rpc) => rpc with { Journal = append.Journal };
        return
        [
            First<BootstrapPresence>() with { OtherData = OtherData.Some },
            Sent(new RequestState(Cluster, N2, Term7, part.Last, part.Last with { Index = new(310) }, new LogIndex(305))
            {
                Ahead = part.Last,
            }),
            Sent(new RequestCommitted(Cluster, N1, Term7, new LogIndex(290))),
            Sent(new EntriesLent(append)),
            Sent(new StateLent(new Term(9), part)),
            new ClusterRecovers(successor, ["n1=127.0.0.1:4053"]),
            new SuccessorNamed(successor),
            near,
            First<RpcBatch>() with { ClientMessages = [First<RpcBatch>().ClientMessages[0] with { Message = near }] },
            new GetCommitPosition(HoldMilliseconds: 50) { Archived = new LogIndex(290), Status = backup, Tags = [5] },
            new CommitPosition(N1, Cluster, Term7, part.Last)
            {
                IsArchived = true,
                AwaitsFormat = true,
                HasEntries = true,
                AwaitsReadmission = true,
                HasDiverged = true,
                Voters = [new(N1, 11)],
                Outgoing = [new(N2, 12)],
                Tags = [5],
                Receipt = part.Signature,
            },
            new ReadCommitted(new LogIndex(290), new LogIndex(300)) { Cluster = Cluster },
            new CommittedEntries(part.Last, append.Entries),
            new RestoreCompleted(IndexFloor: 300, TermFloor: 7),
            First<SnapshotSaved>() with { Formed = formed, IsBase = true },
            First<NodeStatus>() with { StoreAhead = Last, Successor = successor, WhyNoCampaign = "it waits", Backup = backup },
            formed,
            First<ReadmissionSought>() with { Formed = formed },
            First<SnapshotSaved>() with { Formed = formed },
            First<NodeStatus>() with { StoreAhead = Last, Successor = successor, WhyNoCampaign = "it has lost its state" },
            First<NodeDiagnostics>() with { Stores = new("no library", Unused: 2, UnusedBytes: 300, "/data/a") },
            First<NodeDiagnostics>() with { KeptJournals = ["orders"] },
            .. earlier,
        ];
    }

    /// <summary>Puts the samples of a node with a state store before the earlier ones.</summary>
    private static object[] WithStores(IReadOnlyList<object> earlier)
    {
        var (append, accepted) = (earlier.OfType<AppendEntries>().First(), earlier.OfType<AppendAccepted>().First());
        var report = accepted.Report! with { Fingerprint = accepted.Report.Fingerprint with { IsOfRows = true } };
        return
        [
            append with { Comparison = append.Comparison! with { Reports = [report] } },
            accepted with { Report = report, NeedsStateAt = new LogIndex(280) },
            earlier.OfType<InstallSnapshot>().First() with { LateHash = new UInt128(3, 4) },
            earlier.OfType<SnapshotSaved>().First() with { Store = -5 },
            earlier.OfType<NodeStatus>().First() with { HasLostState = true, Room = new(9, IsShared: true) },
            earlier.OfType<NodeStatus>().First() with { HasFirstMembers = true },
            .. earlier,
        ];
    }

    /// <summary>Puts a batch with a client's message, and the probe that allows it, before the earlier samples.</summary>
    private static object[] WithClientMessages(object[] earlier) =>
    [
        earlier.OfType<LinkProbe>().First() with { TakesClientMessages = true },
        earlier.OfType<RpcBatch>().First() with
        {
            ClientMessages = [new(new("raft.client-1", 7), new("raft-orders", 8), earlier.OfType<ClientQuery>().First())],
        },
        .. earlier,
    ];

    /// <summary>Puts a sample of each type that has the number of a recovery before the earlier ones.</summary>
    private static object[] WithRecoveryNumbers(object[] earlier)
    {
        const long Number = 9;
        static object? Numbered(object sample) => sample switch
        {
            RaftRpc rpc => rpc with { Journal = rpc.Journal with { RecoveryNumber = Number } },
            RpcBatch batch => batch with
            {
                Messages = [.. batch.Messages.Select(one => one with { Message = (RaftRpc)Numbered(one.Message)! })],
            },
            ClusterExists exists => exists with { RecoveryNumber = Number },
            ClusterFormed formed => formed with { RecoveryNumber = Number },
            ClusterRecovered recovered => recovered with { RecoveryNumber = Number },
            ReadmissionSought sought => sought with { Formed = sought.Formed with { RecoveryNumber = Number } },
            SnapshotSaved saved => saved with { Formed = saved.Formed with { RecoveryNumber = Number } },
            _ => null,
        };
        return [.. earlier.DistinctBy(sample => sample.GetType()).Select(Numbered).OfType<object>(), .. earlier];
    }

    /// <summary>What the versions of the store add, before the earlier samples.</summary>
    private static IReadOnlyList<object> WithVersions(IReadOnlyList<object> earlier) =>
    [
        new ClientReplies([new ReadOnly(7, "x") { LacksSpace = true, Code = "c" }]) { Slow = [8, 9] },
        earlier.OfType<AppendEntries>().First() with { MembersVersion = 2 },
        earlier.OfType<AppendAccepted>().First() with { Features = new(Features.Decisions | Features.Moves, 2) },
        .. earlier,
    ];

    /// <summary>What moving slots adds, before the earlier samples.</summary>
    private static IReadOnlyList<object> WithMoves(IReadOnlyList<object> earlier) =>
        [earlier.OfType<AppendAccepted>().First() with { Features = new(Features.Decisions | Features.Moves, 0) }, .. earlier];

    /// <summary>What a state machine that decides adds.</summary>
    private static IEnumerable<object> WithDecisions()
    {
        var keyed = new KeyedCommand(new IdempotencyKey("order 17")) { Decided = new Digest(5, 6) };
        LogEntry[] entries = [.. EntriesOfSessions.SkipLast(1), EntriesOfSessions[^1] with { Origin = keyed }];
        return
        [
            WithComparisons().OfType<AppendAccepted>().First() with { Features = new(Features.Decisions, 0) },
            WithAlarms().OfType<ClientReplies>().First() with { Slow = [8, 9] },
            WithSignatures().OfType<EntriesAppended>().First() with { Entries = ChainLink.Chain(entries, new Digest(1, 2)) },
            new Propose([new Proposal(1, Bytes("put")) { WasSent = true }]),
        ];
    }

    /// <summary>What compares the replicas, and the status of a node with a faulty state machine.</summary>
    private static IEnumerable<object> WithComparisons()
    {
        var hashes = new Fingerprint(new LogIndex(298), Version: 2, new LogIndex(100), 3, 4, new LogIndex(200), ulong.MaxValue);
        var report = new ReplicaReport(N2, hashes, HasAlarm: true);
        return
        [
            WithSignatures().OfType<AppendEntries>().First() with
            {
                Journal = Journal,
                Comparison = new Comparison(new LogIndex(299), [report], new LogIndex(297)),
            },
            WithHibernation().OfType<AppendAccepted>().First() with { Journal = Journal, Report = report },
            WithSignatures().OfType<NodeStatus>().First() with
            {
                RoleReason = "n2 leads",
                PreVoteRounds = 2,
                Host = "3f2a9c1b7d0e",
                ApplyAlarm = "It hangs.",
                DivergenceAlarm = "Replicas have diverged.",
                HasDiverged = true,
                SkippedCommands = [new LogIndex(17)],
            },
        ];
    }

    /// <summary>Members that remember whom an operator removed, and the refusal of a cluster of one.</summary>
    private static IEnumerable<object> WithRemovals()
    {
        var members = new ClusterConfiguration(Members.Voters, Members.Outgoing, Members.Learners) { Removed = [new("n4")] };
        var formed = Changed with { Members = members };
        return
        [
            WithMembers().OfType<RpcRefused>().First() with { IsAlone = true },
            WithMembers().OfType<ClusterExists>().First() with { Members = members, NameTakenAt = "127.0.0.1:4056" },
            WithSignatures().OfType<InstallSnapshot>().First() with { Members = members },
            WithSignatures().OfType<SnapshotSaved>().First() with { Formed = formed },
            new ReadmissionSought(formed, Plan.Participants[0]),
            formed,
        ];
    }

    /// <summary>What a signed log adds. The golden bytes also hold the hash of each kind of entry.</summary>
    private static IEnumerable<object> WithSignatures()
    {
        var entries = ChainLink.Chain(EntriesOfSessions, new Digest(1, 2));
        var last = entries[^1].Point;
        var signed = new SignedHead(
            new Head(Claim.Snapshot, Cluster, Formed.Group, N1, Term7, last, new Digest(3, 4)), Bytes("who"), Bytes("proof"));
        return
        [
            WithAlarms().OfType<NodeStatus>().First() with { TamperAlarm = "n2 sent a forged signature." },
            WithHibernation().OfType<AppendEntries>().First() with { Entries = entries, Head = signed },
            WithHashes().OfType<InstallSnapshot>().First() with { Last = last, Signature = signed },
            WithHashes().OfType<SnapshotBytes>().First() with { Last = last, Signature = signed },
            WithHashes().OfType<SnapshotSaved>().First() with { Last = last, Start = last, Signature = signed, Head = signed },
            new EntriesAppended(entries) { Committed = new LogIndex(298), Head = signed },
            new LogPage(entries, last.Index, last.Index, last.Index) { Receipt = signed },
            new HeadsSeen(N2, [signed]),
        ];
    }

    /// <summary>The status of a node without space, and what a leader over its quota answers.</summary>
    private static IEnumerable<object> WithAlarms() =>
    [
        WithHibernation().OfType<NodeStatus>().First() with { SpaceAlarm = "The disk is full." },
        new ClientReplies([new ReadOnly(7, "The disk is full.") { LacksSpace = true }]),
        new ClientReplies([new RequestRefused(7, "x", Redirect: [1]), new RequestRefused(8, "x", Redirect: [])]),
    ];

    /// <summary>What says whether a group hibernates.</summary>
    private static IEnumerable<object> WithHibernation() =>
    [
        WholeStatus with
        {
            SnapshotProblem = "The state can't be written.",
            WhyReadOnly = "its disk is full",
            IsHibernating = true,
            Preference = LeadershipPreference.Avoid,
        },
        new AppendEntries(Cluster, N1, Term7, new LogIndex(299), new Term(6), EntriesOfSessions, new LogIndex(298), round: 41)
        {
            Traces = [new EntryTrace(new LogIndex(300), Trace)],
            HasChangedMembers = true,
            HibernationEpoch = 1L << 40,
        },
        new AppendAccepted(Cluster, N2, Term7, new LogIndex(302), round: 41, LeadershipPreference.Avoid)
        {
            Features = default(FeatureSet),
            KeepsLeaderFor = TimeSpan.FromMilliseconds(500),
            HibernationEpoch = 1L << 41,
        },
    ];

    /// <summary>Snapshots since their bytes have a hash.</summary>
    private static IEnumerable<object> WithHashes() =>
    [
        WholeStatus with { SnapshotProblem = "The state can't be written." },
        new ReadSnapshot(new LogIndex(300), Offset: 512) { Cluster = Cluster },
        new SnapshotBytes(N1, Cluster, Last, Length: 1000, Hash: new UInt128(1, 2), Bytes("state")),
        new InstallSnapshot(Cluster, N1, Term7, Last, length: 1000, offset: 512, Bytes("state"), part: 3, round: 41)
        {
            Hash = new UInt128(1, 2),
            Incarnations = Plan.Participants,
            Members = Members,
        },
        new SnapshotSaved(Changed, Plan.Participants[0], Term7, N2, Last, Bytes: 1000, Last, EntriesOfSessions)
        {
            Kept = 3,
            Hash = new UInt128(1, 2),
            Incarnations = Plan.Participants,
            AwaitsReadmission = true,
        },
    ];

    /// <summary>What contains the members, or is about them, since they can change.</summary>
    private static IEnumerable<object> WithMembers() =>
    [
        new AppendEntries(Cluster, N1, Term7, new LogIndex(299), new Term(6), EntriesOfSessions, new LogIndex(298), round: 41)
        {
            Traces = [new EntryTrace(new LogIndex(300), Trace)],
            HasChangedMembers = true,
        },
        new BootstrapPresence(Plan.Participants[0], Expect: 3) { Joins = true },
        new AppendAccepted(Cluster, N2, Term7, new LogIndex(302), round: 41, LeadershipPreference.Avoid)
        {
            Features = default(FeatureSet),
            KeepsLeaderFor = TimeSpan.FromMilliseconds(500),
        },
        new InstallSnapshot(Cluster, N1, Term7, Last, length: 1000, offset: 512, Bytes("state"), part: 3, round: 41)
        {
            Incarnations = Plan.Participants,
            Members = Members,
        },
        new RpcRefused(Cluster, N2, Term7, "n1 is no member of this group") { IsRemoved = true },
        new ClusterExists(Cluster, N1, [N1, N2])
        {
            Incarnations = Plan.Participants,
            Members = Members,
            IsFromLeader = true,
            NameTakenAt = "127.0.0.1:4054",
        },
        new ClusterFormed(Cluster, new GroupId("orders"), N1, [N1]) { Participants = Plan.Participants, Members = Members },
        new ClusterFormed(Cluster, new GroupId("orders"), N1, []) { Members = Members },
        new ReadmissionSought(Changed, Plan.Participants[0]),
        new ClusterRecovered(Cluster),
        new SnapshotSaved(Changed, Plan.Participants[0], Term7, N2, Last, Bytes: 1000, Last, EntriesOfSessions)
        {
            Kept = 3,
            Incarnations = Plan.Participants,
            AwaitsReadmission = true,
        },
    ];

    /// <summary>A node's status with everything that it may have, and what a leader with a full disk answers.</summary>
    private static IEnumerable<object> WithFullDisks() =>
    [
        WholeStatus with { SnapshotProblem = "The state can't be written.", WhyReadOnly = "its disk is full" },
        new ClientReplies([new ReadOnly(7, "n1 leads and accepts no writes: its disk is full.")]),
    ];
}
