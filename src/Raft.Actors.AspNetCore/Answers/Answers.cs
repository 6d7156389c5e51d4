using System.ComponentModel;
using System.Text;
using System.Text.Json.Serialization;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>The response to a write.</summary>
internal sealed record WriteAnswer(
    string Key,
    [property: Description("The new revision of the key; for a deleted key, the last one.")] long Revision,
    [property: Description("The log index of the write.")] long Index,
    [property: Description("The term of the log entry.")] long Term)
{
    [Description("The lease with which the key ends; absent if it has none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Lease { get; init; }

    [Description("The time to live with which the key was put, in milliseconds; absent if it has none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long TtlMs { get; init; }
}

/// <summary>A page of keys.</summary>
internal sealed record KeyPageAnswer(
    IReadOnlyList<KeyAnswer> Keys,
    [property: Description("The `cursor` of the next page; null on the last page.")] string? Cursor);

/// <summary>A key in a page.</summary>
internal sealed record KeyAnswer(
    string Key,
    long Revision,
    [property: Description("Size of the value in bytes.")] int Bytes,
    [property: Description("The lease with which the key ends; absent if it has none.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    long Lease = 0,
    [property: Description("The time to live with which the key was put, in milliseconds; absent if it has none.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    long TtlMs = 0);

/// <summary>The status of a node, as the node sees itself.</summary>
internal sealed record StatusAnswer(
    string NodeId,
    string ClusterId,
    string GroupId,
    [property: Description("`follower`, `candidate` or `leader`.")] string Role,
    long Term,
    [property: Description("The leader of this term; null if the node knows none.")] string? LeaderId,
    long CommitIndex,
    long LastApplied,
    long LastLogIndex,
    long LastLogTerm,
    [property: Description("The last log index on the disk of this node.")] long DurableIndex,
    [property: Description("The last log index that the snapshot on its disk covers; 0 if there is none.")] long SnapshotIndex,
    [property: Description("The node that it voted for in this term; null if it has not voted.")] string? VotedFor,
    IReadOnlyList<MemberAnswer> Members,
    [property: Description("The index of the first entry that is still in the log.")] long FirstLogIndex,
    [property: Description("The current election timeout in ms, chosen at random; null for a leader.")]
    long? ElectionTimeoutMs,
    [property: Description("The time left until the election timeout, in ms; null for a leader.")] long? ElectionTimeoutLeftMs,
    [property: Description("The followers, as the leader sees them; empty if the node does not lead.")]
    IReadOnlyList<FollowerAnswer> Followers,
    [property: Description(
        "Whether the node lost its journal and its votes and acknowledgements do not count until it is readmitted.")]
    bool AwaitsReadmission,
    IReadOnlyList<LearnerAnswer> Learners,
    [property: Description(
        "Whether the members are changing: a learner gets a vote once it has caught up, the old and the new voters decide "
        + "together, or the last entry of the change is not committed.")]
    bool ChangingMembers,
    [property: Description("Whether the node was removed from the members. It then gets no more entries.")] bool Removed,
    [property: Description("Why the node could not take its last snapshot; null if it could.")] string? SnapshotProblem)
{
    /// <summary>Empty if a node of an earlier version responded, which does not report them.</summary>
    [Description("The members without a vote.")]
    public IReadOnlyList<LearnerAnswer> Learners { get; init; } = Learners ?? [];

    [Description("Says that the state exceeds its quota or that the disk is full; absent if there is space.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SpaceAlarm { get; init; }

    [Description("The tampering with a signed log that the node has found since its start; absent if there is none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TamperAlarm { get; init; }

    [Description("Names the services and scripts for the leader that fail in the node's process; absent if none does.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LeaderWorkAlarm { get; init; }

    [Description("Names the command or query from which the state machine does not return; absent if there is none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ApplyAlarm { get; init; }

    [Description("Names the members whose replicas differ, and at which index; absent if the node knows of none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DivergenceAlarm { get; init; }

    [Description("Whether the node's replica differs from that of a majority, so that it serves no reads; absent if not.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Diverged { get; init; }

    [Description("The indexes of the last 100 commands that an operator had skipped; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<long>? SkippedCommands { get; init; }

    [Description("How many times in a row this follower has asked for pre-votes; absent if it does not ask.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int PreVoteRounds { get; init; }

    [Description("The automatic backups; absent if there are none, and in all groups of a service but the first.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BackupStatusAnswer? Backup { get; init; }

    public static StatusAnswer Of(NodeStatus status) => new(
        status.NodeId.Value,
        status.ClusterId.Value,
        status.GroupId.Value,
        status.Role.Name(),
        status.Term.Value,
        status.LeaderId?.Value,
        status.CommitIndex.Value,
        status.LastApplied.Value,
        status.LastLogIndex.Value,
        status.LastLogTerm.Value,
        status.DurableIndex.Value,
        status.SnapshotIndex.Value,
        status.VotedFor?.Value,
        [.. status.Members.Select(m => new MemberAnswer(m.NodeId.Value, m.Address, NameOf(m.Phase)))],
        status.FirstLogIndex.Value,
        Milliseconds(status.ElectionTimeout),
        Milliseconds(status.ElectionTimeoutLeft),
        [.. status.Followers.Select(FollowerAnswer.Of)],
        status.AwaitsReadmission,
        [.. status.Learners.Select(LearnerAnswer.Of)],
        status.IsChangingMembers,
        status.IsRemoved,
        status.SnapshotProblem)
    {
        Backup = BackupStatusAnswer.Of(status.Backup),
        SpaceAlarm = status.SpaceAlarm,
        TamperAlarm = status.TamperAlarm,
        LeaderWorkAlarm = status.LeaderWorkAlarm,
        ApplyAlarm = status.ApplyAlarm,
        DivergenceAlarm = status.DivergenceAlarm,
        Diverged = status.HasDiverged,
        SkippedCommands = status.SkippedCommands.Count == 0 ? null : [.. status.SkippedCommands.Select(index => index.Value)],
        PreVoteRounds = status.PreVoteRounds,
    };

    private static string NameOf(MemberPhase phase) => phase.ToString().ToLowerInvariant();

    private static long? Milliseconds(TimeSpan? time) => (long?)time?.TotalMilliseconds;
}

/// <summary>A follower, as its leader sees it.</summary>
internal sealed record FollowerAnswer(
    string NodeId,
    [property: Description("Whether it responded to the leader within the maximum election timeout.")] bool Reached,
    [property: Description("The last log index that the leader knows to be on its disk.")] long MatchIndex,
    [property: Description(
        "The number of seconds for which it has lacked committed entries and received none.")] long StalledSeconds)
{
    public static FollowerAnswer Of(FollowerStatus follower) => new(
        follower.NodeId.Value, follower.IsReached, follower.MatchIndex.Value, (long)follower.Stalled.TotalSeconds);
}

/// <summary>A voting member of the group.</summary>
internal sealed record MemberAnswer(
    string NodeId,
    [property: Description("The address on which its Akka.Remote listens.")] string Address,
    [property: Description(
        "`stable`, or while the old and the new voters decide together: `joining` for a new voter, `leaving` for an old one.")]
    string Phase);

/// <summary>A member without a vote.</summary>
internal sealed record LearnerAnswer(
    string NodeId,
    [property: Description("The address on which its Akka.Remote listens.")] string Address,
    [property: Description("Whether it gets a vote as soon as it has caught up.")] bool WillVote,
    [property: Description("The voter that it will replace; null if it becomes an additional voter.")] string? Replaces,
    [property: Description("Whether the leader reaches it; null if the responding node does not lead.")] bool? Reached,
    [property: Description("How much of the leader's log it has, in percent; null if the responding node does not lead.")]
    int? CaughtUpPercent)
{
    public static LearnerAnswer Of(LearnerStatus learner) => new(
        learner.NodeId.Value,
        learner.Address,
        learner.WillVote,
        learner.Replaces?.Value,
        learner.IsReached,
        learner.CaughtUpPercent);
}

/// <summary>All nodes as one process sees them, members or not.</summary>
internal sealed record ClusterAnswer(
    [property: Description("The node that responds; null for a gateway.")] string? SeenFrom,
    IReadOnlyList<ClusterNodeAnswer> Nodes)
{
    public static ClusterAnswer Of(NodeId? seenFrom, IReadOnlyList<NodeView> seen) =>
        new(seenFrom?.Value, [.. ClusterView.WithoutDeparted(seen, seenFrom).Select(ClusterNodeAnswer.Of)]);
}

/// <summary>A node and its status.</summary>
internal sealed record ClusterNodeAnswer(
    string NodeId,
    string Address,
    [property: Description("Whether it responded within one second.")] bool Reachable,
    [property: Description("Its status; null if it is unavailable or did not respond.")] StatusAnswer? Status,
    [property: Description("Why it is unavailable; null if it is available or did not respond.")] string? Problem,
    [property: Description("Whether it stays unavailable until an operator intervenes.")] bool Halted = false)
{
    [Description(
        "The host name of its machine or container: by default the container's id in Docker, and the pod's name in Kubernetes. "
        + "Absent if unknown.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Host { get; init; }

    public static ClusterNodeAnswer Of(NodeView seen) => new(
        seen.Node.NodeId.Value,
        seen.Node.Address,
        seen.IsReachable,
        seen.Status is { } status ? StatusAnswer.Of(status) : null,
        seen.Down?.Reason,
        seen.Down is { IsHalted: true })
    {
        Host = seen.Host,
    };
}

/// <summary>A page of a node's log.</summary>
internal sealed record LogAnswer(
    IReadOnlyList<LogEntryAnswer> Entries,
    long CommitIndex,
    long LastApplied,
    [property: Description("The index of the last entry of the log.")] long LastIndex,
    [property: Description("The index of the first entry in the log; a snapshot covers all earlier ones.")] long FirstIndex)
{
    /// <param name="page">The page.</param>
    /// <param name="isKeyValue">Whether the state machine is the key-value store, whose commands are known.</param>
    public static LogAnswer Of(LogPage page, bool isKeyValue) => new(
        [.. page.Entries.Select(e => LogEntryAnswer.Of(e, page, isKeyValue))],
        page.CommitIndex.Value,
        page.LastApplied.Value,
        page.LastIndex.Value,
        page.FirstIndex.Value);
}

/// <summary>An entry of a node's log.</summary>
internal sealed record LogEntryAnswer(
    long Index,
    long Term,
    [property: Description(
        "`command`, `open-session`, `members`, which changes them, `readmission`, `upgrade`, or `no-op`, which a leader "
        + "appends at the start of its term.")]
    string Kind,
    [property: Description("Size of the command in bytes.")] int Bytes,
    [property: Description(
        "A description of a command of the key-value store; or, for the role `admin`, the first 200 characters of a command "
        + "that a typed state machine takes as JSON. Otherwise null.")]
    string? Command,
    [property: Description("Whether this node knows that it is committed.")] bool Committed,
    [property: Description("Whether the state machine of this node has applied it.")] bool Applied,
    [property: Description(
        "Whether it is a write of keys that changed nothing, for example because its condition failed. A node knows this only "
        + "for entries whose changes it still keeps for watches.")]
    bool NoChange = false)
{
    public static LogEntryAnswer Of(LogEntry entry, LogPage page, bool isKeyValue) => new(
        entry.Index.Value,
        entry.Term.Value,
        entry.Kind switch
        {
            EntryKind.Command => "command",
            EntryKind.OpenSession or EntryKind.OpenSaltedSession => "open-session",
            EntryKind.Upgrade or EntryKind.SecondUpgrade or EntryKind.KeyLifetime => "upgrade",
            EntryKind.Readmission => "readmission",
            EntryKind.EffectsDelivered => "effects-delivered",
            EntryKind.Configuration => "members",
            _ => "no-op",
        },
        entry.Command.Length,
        isKeyValue && entry.Kind == EntryKind.Command ? KeyValueDescription.Of(entry.Command) : null,
        Committed: entry.Index <= page.CommitIndex,
        Applied: entry.Index <= page.LastApplied,
        NoChange: isKeyValue && page.WithoutChanges.Contains(entry.Index) && KeyValueDescription.IsWrite(entry.Command));

    [Description("The key that the command puts or deletes; absent for other entries, and if it has several writes.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Key { get; init; }

    [Description(
        "The value that the command puts at `key`, or all of a command in JSON, in Base64; absent for other entries, and without "
        + "`values=true`.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Value { get; init; }

    /// <summary>Adds the key, and on request the value, to a command of the key-value store.</summary>
    public LogEntryAnswer WithKey(LogEntry entry, bool andValue) => Command is null ? this : this with
    {
        Key = KeyValueDescription.KeyOf(entry.Command),
        Value = andValue && KeyValueDescription.ValueOf(entry.Command) is { } value ? Convert.ToBase64String(value.Span) : null,
    };

    /// <summary>Adds the beginning of a command in JSON, and on request all of it.</summary>
    public LogEntryAnswer WithJson(LogEntry entry, bool andValue)
    {
        const int MaxLength = 200;
        if (entry.Kind != EntryKind.Command) return this;
        var text = Encoding.UTF8.GetString(entry.Command.Span[..Math.Min(entry.Command.Length, 4 * (MaxLength + 1))]);
        var shown = string.Concat(text.EnumerateRunes().Take(MaxLength));
        return this with
        {
            Command = shown.Length < text.Length ? $"{shown}…" : shown,
            Value = andValue ? Convert.ToBase64String(entry.Command.Span) : null,
        };
    }
}

/// <summary>The response to a leadership transfer.</summary>
internal sealed record TransferAnswer(
    [property: Description("The old leader.")] string From,
    [property: Description("The new leader.")] string To,
    [property: Description("The term of the new leader.")] long Term)
{
    public static TransferAnswer Of(LeadershipTransferred done) => new(done.From.Value, done.Target.Value, done.Term.Value);
}

/// <summary>The newest snapshot of a node.</summary>
internal sealed record SnapshotAnswer(
    [property: Description("The node that has the snapshot.")] string NodeId,
    [property: Description("The last log index that it covers.")] long Index,
    [property: Description("Its size in bytes.")] long Bytes)
{
    public static SnapshotAnswer Of(SnapshotTaken taken) => new(taken.NodeId.Value, taken.Index.Value, taken.Bytes);
}

/// <summary>The response of a successful health check.</summary>
internal sealed record HealthAnswer(
    [property: Description("`live` or `ready`.")] string Status,
    [property: Description("What the process currently can't do, such as accept writes; absent if there is nothing.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    string? Detail = null);
