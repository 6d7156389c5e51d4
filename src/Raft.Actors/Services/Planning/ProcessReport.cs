using System.Buffers.Binary;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// What a process tells the planner. It travels as JSON, whose readers ignore what a newer version adds. That of many replicas is
/// compressed, because Akka.Remote drops a large message, and the planner would take the process for dead.
/// </summary>
/// <param name="Node">The name of its nodes.</param>
/// <param name="Facts">What it knows of itself.</param>
/// <param name="Replicas">Its nodes, without that of the system group.</param>
internal sealed record ProcessReport(string Node, ProcessFacts Facts, IReadOnlyList<ReplicaReport> Replicas)
{
    private const int MaxPlainBytes = 64 << 10;
    private const int MaxBytes = 32 << 20;

    /// <summary>The first byte of the format gzip; JSON begins with a brace.</summary>
    private const byte Compressed = 0x1f;

    /// <summary>Whether it has looked for journals of the program's groups, and runs a node for each that it has found.</summary>
    public bool HasLooked { get; init; }

    /// <summary>Whether its catalogue can refuse a drain; false from release 0.3.</summary>
    public bool ChecksDrains { get; init; }

    /// <summary>Whether its node of the system group answers <see cref="ClusterRecovers"/>; false from release 0.4.</summary>
    public bool NotesRecoveries { get; init; }

    /// <summary>The newest cluster of each group that it knows to be recovered online; null from release 0.3.</summary>
    public Dictionary<string, string>? Recovered { get; init; }

    /// <summary>Whether it wants to lead.</summary>
    public LeadershipPreference Preference { get; init; }

    public byte[] ToBytes()
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, ReportJson.Default.ProcessReport);
        if (json.Length <= MaxPlainBytes) return json;
        using var bytes = new MemoryStream();
        using (var zip = new GZipStream(bytes, CompressionLevel.Fastest)) zip.Write(json);
        return bytes.ToArray();
    }

    /// <summary>Reads the answer of a process; null if it is not a report of that process.</summary>
    public static ProcessReport? Read(byte[] answer, NodeId node)
    {
        try
        {
            var report = JsonSerializer.Deserialize(Expand(answer), ReportJson.Default.ProcessReport);
            return report is { Facts.Kinds: not null, Replicas: not null } && report.Node == node.Value ? report : null;
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>The format ends with the size of its contents.</summary>
    private static ReadOnlySpan<byte> Expand(byte[] bytes)
    {
        if (bytes is not [Compressed, .., _, _, _, _]) return bytes;
        var json = new byte[Math.Min(MaxBytes, BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(^sizeof(uint))))];
        using var zip = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        return json.AsSpan(0, zip.ReadAtLeast(json, json.Length, throwOnEndOfStream: false));
    }
}

/// <param name="Zone">Its zone; empty for none.</param>
/// <param name="Machine">Its machine.</param>
/// <param name="Kinds">The kinds of groups that its program can run.</param>
internal sealed record ProcessFacts(string Zone, string Machine, IReadOnlyList<string> Kinds)
{
    /// <summary>Whether it was told to stop, and waits for its replicas to move.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>Why it takes no more replicas, as a clause; null if it has room.</summary>
    public string? WhyFull { get; init; }

    /// <summary>The memory that it uses.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>The processors that it has kept busy lately.</summary>
    public double BusyProcessors { get; init; }
}

/// <param name="Group">The group's id.</param>
internal sealed record ReplicaReport(string Group)
{
    /// <summary>The size of its state.</summary>
    public long Bytes { get; init; }

    /// <summary>The entries that it has committed lately.</summary>
    public double WritesPerSecond { get; init; }

    /// <summary>Why the node is unavailable, as a clause; null if it serves.</summary>
    public string? Problem { get; init; }

    /// <summary>What it knows as the leader; null if it does not lead.</summary>
    public LeaderReport? Leads { get; init; }
}

/// <param name="Term">Its term.</param>
/// <param name="Cluster">Its cluster.</param>
/// <param name="Voters">The voters.</param>
/// <param name="Absent">Those that it can't count on.</param>
internal sealed record LeaderReport(long Term, string Cluster, IReadOnlyList<string> Voters, IReadOnlyList<string> Absent)
{
    /// <summary>Whether the members are changing, or include a learner.</summary>
    public bool IsChanging { get; init; }

    /// <summary>How much the next voter has of the log or the snapshot; null if there is none.</summary>
    public int? CaughtUpPercent { get; init; }

    /// <summary>Describes the status of a leader.</summary>
    public static LeaderReport Of(NodeStatus leader) => new(
        leader.Term.Value, leader.ClusterId.Value, [.. leader.Members.Select(m => m.NodeId.Value)], MoveStep.AbsentIn(leader))
    {
        IsChanging = leader.IsChangingMembers || leader.Learners.Count > 0,
        CaughtUpPercent = leader.Learners.FirstOrDefault(learner => learner.WillVote)?.CaughtUpPercent,
    };
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(ProcessReport))]
internal sealed partial class ReportJson : JsonSerializerContext;
