namespace Raft.Actors.Protocol;

/// <summary>
/// Requests <see cref="NodeDiagnostics"/> from the diagnostics actor of a node's process, which measures for up to two seconds.
/// </summary>
internal sealed record GetDiagnostics
{
    /// <summary>The message; it has no content.</summary>
    public static readonly GetDiagnostics Instance = new();
}

/// <summary>What a node's process knows and has measured about itself.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Settings">The effective settings, by key of <c>reference.conf</c>, formatted identically on all nodes.</param>
/// <param name="Versions">Versions of the program, Akka, .NET and the operating system.</param>
/// <param name="Peers">Its view of the other nodes.</param>
/// <param name="Disk">Its disk; null if it keeps nothing on a disk or has no <c>IDiskProbe</c>.</param>
internal sealed record NodeDiagnostics(
    NodeId NodeId,
    IReadOnlyList<NamedText> Settings,
    IReadOnlyList<NamedText> Versions,
    IReadOnlyList<PeerView> Peers,
    DiskDiagnostics? Disk)
{
    /// <summary>The protection of its connections; null unless it is a process of the <c>raft</c> program.</summary>
    internal TransportDiagnostics? Transport { get; init; }

    /// <summary>The limits of the process that are full or nearly so.</summary>
    internal IReadOnlyList<LimitUse> Limits { get; init; } = [];

    /// <summary>Its state stores; null if it has no engine for them, or runs an earlier release.</summary>
    internal StoreDiagnostics? Stores { get; init; }

    /// <summary>The groups of which it keeps a journal, although it no longer runs them.</summary>
    internal IReadOnlyList<string> KeptJournals { get; init; } = [];
}

/// <summary>The state stores of a process.</summary>
/// <param name="WhyUnusable">Why it can have none, as a clause; null if it can.</param>
/// <param name="Unused">How many it keeps that no journal uses.</param>
/// <param name="UnusedBytes">Their size.</param>
/// <param name="FirstUnused">The folder of the largest one.</param>
internal sealed record StoreDiagnostics(string? WhyUnusable, int Unused, long UnusedBytes, string FirstUnused);

/// <summary>The protection of a process's connections to the others.</summary>
/// <param name="CertificateSecondsLeft">The time until its certificate or one of its CAs expires; null without TLS.</param>
/// <param name="IsExposed">Whether it listens on a network without TLS.</param>
/// <param name="RefusedConnections">How many connections it has refused since its start.</param>
/// <param name="DroppedMessages">How many messages it has dropped since then.</param>
internal sealed record TransportDiagnostics(
    long? CertificateSecondsLeft, bool IsExposed, long RefusedConnections, long DroppedMessages)
{
    /// <summary>The CA that expires then; null if it is the certificate of the process.</summary>
    public string? ExpiringAuthority { get; init; }
}

/// <summary>A named text value.</summary>
/// <param name="Name">The name.</param>
/// <param name="Text">The text.</param>
internal sealed record NamedText(string Name, string Text);

/// <summary>The view of another node's process.</summary>
/// <param name="NodeId">The other node.</param>
/// <param name="RoundTripMicroseconds">Shortest time from a ping to its pong; null if none arrived within a second.</param>
/// <param name="ClockAheadMilliseconds">How far its wall clock is ahead, in milliseconds, assuming that the ping took half of the
/// round trip; negative if it is behind; null without a pong.</param>
/// <param name="HeardMillisecondsAgo">Time since the last ping from that node; null if none arrived since the process
/// started.</param>
internal sealed record PeerView(
    NodeId NodeId, long? RoundTripMicroseconds, long? ClockAheadMilliseconds, long? HeardMillisecondsAgo)
{
    /// <summary>How often the connection to it was renewed because it was open although no message got through.</summary>
    public long LinkRenewals { get; init; }

    /// <summary>Time since the last renewal; null if there was none since the process started.</summary>
    public long? LinkRenewedMillisecondsAgo { get; init; }

    /// <summary>
    /// The nodes that the other process reported in its pong. It shows what that process hears even if it can't reach those
    /// nodes.
    /// </summary>
    public IReadOnlyList<HeardNode> Hears { get; init; } = [];
}

/// <summary>A node whose ping was received.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="MillisecondsAgo">Time since its last ping.</param>
internal sealed record HeardNode(NodeId NodeId, long MillisecondsAgo);

/// <summary>The disk that a node's journal is on.</summary>
/// <param name="Folder">The journal's folder.</param>
/// <param name="FreeBytes">Free space.</param>
/// <param name="TotalBytes">Total space.</param>
/// <param name="JournalBytes">Size of the journal.</param>
/// <param name="JournalMode">The database's journal mode, such as <c>wal, synchronous 2</c>.</param>
/// <param name="SyncMicroseconds">Durations of a few small synced writes; empty if they failed.</param>
/// <param name="Problem">Why something could not be measured; null if everything could.</param>
internal sealed record DiskDiagnostics(
    string Folder,
    long FreeBytes,
    long TotalBytes,
    long JournalBytes,
    string JournalMode,
    IReadOnlyList<long> SyncMicroseconds,
    string? Problem)
{
    /// <summary>Size of the journal's write-ahead log, which is part of the journal; 0 if there is none.</summary>
    public long JournalLogBytes { get; init; }

    /// <summary>Damage that was found in the journal while the node runs, as a clause; null for none.</summary>
    public string? JournalDamage { get; init; }
}

/// <summary>Pings the diagnostics actor of another node's process; answered by <see cref="DiagnosticsPong"/>.</summary>
/// <param name="From">The node whose process pings.</param>
/// <param name="AsksOn">Whether the receiver should ping all nodes too, so that each learns which nodes it hears.</param>
internal sealed record DiagnosticsPing(NodeId From, bool AsksOn = false);

/// <summary>The answer to <see cref="DiagnosticsPing"/>.</summary>
/// <param name="UnixMilliseconds">The wall clock of the answering process.</param>
internal sealed record DiagnosticsPong(long UnixMilliseconds)
{
    /// <summary>The nodes whose pings this process has received.</summary>
    public IReadOnlyList<HeardNode> Heard { get; init; } = [];
}
