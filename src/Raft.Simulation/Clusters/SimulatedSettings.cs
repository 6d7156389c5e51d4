using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>
/// The settings of a run's nodes. Each combination is parsed once, because parsing HOCON is slow. Settings of a single node are
/// below its name: <c>nodes.n2.raft.leadership-preference = prefer</c>.
/// </summary>
internal static class SimulatedSettings
{
    private static readonly string[][] Limits =
    [
        ["", "raft.max-append-entries = 1", "raft.max-append-entries = 3"],
        ["", "raft.max-inflight-appends = 1", "raft.max-inflight-appends = 2"],
        ["", "raft.max-pending-proposals = 2", "raft.max-pending-reads = 1"],
        ["", "raft.journal-timeout = 2s"],
        ["", "raft.log-cache-bytes = 1", "raft.log-cache-bytes = 500"],
        ["", ShortMemory, "raft.max-sessions = 2", "raft.max-session-replies = 1", "raft.max-session-bytes = 8"],
        ["", SmallAppends, $"{SmallAppends}\nraft.max-inflight-bytes = 6KiB"],
    ];

    /// <summary>Clients that search for a leader as often as the default says cause a third of all steps.</summary>
    private const string RareSearches = "raft.client.retry-interval = 200ms";

    private const string ShortMemory = "raft.session-timeout = 2s\nraft.idempotency-key-lifetime = 2s";

    private const string SmallAppends =
        "raft.max-command-bytes = 1KiB\nraft.max-append-bytes = 6KiB\nraft.client.max-batch-bytes = 6KiB";

    /// <summary>Three nodes elect a new leader sooner than the first one, which mostly leads, expects.</summary>
    private static readonly string ShortTimeouts = string.Join('\n',
    [
        "raft { election-timeout-min = 1500ms, election-timeout-max = 2s }",
        "nodes.n1.raft.leadership-preference = prefer",
        .. new[] { "n2", "n3", "n4" }.Select(node =>
            $"nodes.{node}.raft {{ election-timeout-min = 200ms, election-timeout-max = 250ms }}"),
    ]);

    /// <summary>
    /// How leaders are elected and how they stay. Clocks drift by at most a tenth, so leases are safe with that bound.
    /// </summary>
    private static readonly string[] Leadership =
    [
        "",
        "raft.lease-reads = on\nraft.max-clock-drift = 0.1",
        $"raft.lease-reads = on\nraft.max-clock-drift = 0.1\n{ShortTimeouts}",
        "raft.pre-vote = off",
        "raft.check-quorum = off",
        "raft.pre-vote = off\nraft.check-quorum = off",
    ];

    /// <summary>A node without read leases neither asks for one nor grants one, like a node of an earlier release.</summary>
    private static readonly string[] ReadLeases =
    [
        "",
        "",
        ShortTimeouts,
        "nodes.n2.raft.lease-reads = on\nnodes.n4.raft.lease-reads = on",
        "nodes.n1.raft.lease-reads = off",
    ];

    private static readonly string[] LeadershipKeys = ["raft.lease-reads", "raft.pre-vote", "raft.check-quorum"];

    /// <summary>
    /// Snapshots: frequent, of many parts and with few entries kept, so that followers need them; or of one part; or none. The
    /// workload's state has some hundred bytes. Some nodes keep few changes for those who watch.
    /// </summary>
    private static readonly string[] Snapshots =
    [
        "raft.snapshot-after-bytes = 2KiB\nraft.snapshot-keep-entries = 0\nraft.snapshot-chunk-bytes = 300",
        "raft.snapshot-after-bytes = 1KiB\nraft.snapshot-keep-entries = 3\nraft.snapshot-chunk-bytes = 150\n"
            + "raft.watch-buffer-bytes = 1KiB",
        "raft.snapshot-after-bytes = 4KiB\nraft.snapshot-keep-bytes = 1KiB\nraft.snapshot-chunk-bytes = 6KiB",
        "raft.snapshot-after-bytes = 0",
    ];

    private static readonly string[] Preferences =
    [
        "",
        "",
        "nodes.n1.raft.leadership-preference = prefer",
        "nodes.n1.raft.leadership-preference = avoid",
        "nodes.n1.raft.leadership-preference = avoid\nnodes.n2.raft.leadership-preference = prefer",
    ];

    /// <summary>The workload is hardly ever idle, so groups that hibernate do so soon.</summary>
    private static readonly string[] Hibernation = ["", "", "raft.hibernate-after = 50ms"];

    /// <summary>One group can use up the room for the commands of a whole process.</summary>
    private static readonly string[] ProcessLimits =
        ["", "raft.max-command-bytes = 1KiB\nraft.max-pending-bytes = 1KiB\nraft.max-pending-bytes-of-process = 1KiB"];

    private static readonly Config Base = ConfigurationFactory.ParseString("""
        akka.remote.dot-netty.tcp.maximum-frame-size = 1MiB
        raft { hibernate-after = 0s, effect-timeout = 2s, effect-backoff-max = 4s, timer-checkpoint-interval = 1s }
        raft { apply-timeout = 0s, state-check-interval = 5s }
        """);

    private static readonly ConcurrentDictionary<(int Nodes, int NonMembers, string Hocon), RaftSettings[]> Cache = new();

    /// <summary>Returns the settings that a run draws; empty if it draws none.</summary>
    /// <param name="random">The source of randomness.</param>
    /// <param name="given">Settings that are fixed: the draw does not contradict what leases need.</param>
    /// <param name="hasReadLeases">Whether all or most nodes have read leases.</param>
    public static string Draw(SeededRandom random, string given, bool hasReadLeases = false)
    {
        var limits = string.Join('\n', Limits.Select(alternatives => alternatives[random.Next(alternatives.Length)]));
        var leadership = Leadership[random.Next(Leadership.Length)];
        var preferences = Preferences[random.Next(Preferences.Length)];
        var snapshots = Snapshots[random.Next(Snapshots.Length)];
        var hibernation = Hibernation[random.Next(Hibernation.Length)];
        var drawn = $"{RareSearches}\n{limits}\n{preferences}\n{snapshots}\n{hibernation}";
        if (hasReadLeases)
            leadership = $"raft {{ lease-reads = all, max-clock-drift = 0.1 }}\n{ReadLeases[random.Next(ReadLeases.Length)]}";
        return SaysHowToLead(given) ? drawn : $"{drawn}\n{leadership}";
    }

    /// <summary>
    /// Returns the settings that a targeted run also draws. It spends fewer steps on heartbeats and on searches for a leader,
    /// and some clients give up sooner.
    /// </summary>
    /// <param name="random">The source of randomness.</param>
    /// <param name="drawn">The settings that <see cref="Draw"/> returned.</param>
    /// <param name="given">Settings that are fixed. If they have times, other times stay as they are, so that all fit.</param>
    /// <param name="needsSnapshots">Whether snapshots must be frequent.</param>
    public static string DrawForTargets(SeededRandom random, string drawn, string given, bool needsSnapshots)
    {
        var keepsClients = given.Contains("client", StringComparison.Ordinal);
        return string.Join(
            '\n',
            $"{drawn}{given}".Contains("election-timeout", StringComparison.Ordinal) ? "" : "raft.heartbeat-interval = 200ms",
            keepsClients ? "" : "raft.client { retry-interval = 400ms, search-after = 500ms }",
            keepsClients || random.Chance(0.5) ? "" : "raft.client.request-timeout = 2s",
            needsSnapshots ? Snapshots[random.Next(2)] : "");
    }

    /// <summary>Returns the settings that a run with several groups also draws.</summary>
    public static string DrawForProcess(SeededRandom random) => ProcessLimits[random.Next(ProcessLimits.Length)];

    /// <summary>Returns the settings that a run with state stores also draws.</summary>
    public static string DrawForStores(SeededRandom random) => string.Join(
        '\n',
        Snapshots[random.Next(Snapshots.Length - 1)],
        $"raft.state-store-after-bytes = {(random.Chance(0.75) ? 1 : 600)}",
        random.Chance(0.25) ? "nodes.n2.raft.state-store = cache" : "");

    /// <summary>Returns the settings of each node: n1, n2 …</summary>
    /// <param name="nodes">The number of members.</param>
    /// <param name="hocon">The settings that they share.</param>
    /// <param name="nonMembers">The number of further nodes, which know the members and are none.</param>
    /// <exception cref="RaftConfigurationException">A value is invalid. The message names the key.</exception>
    public static IReadOnlyList<RaftSettings> Of(int nodes, string hocon, int nonMembers = 0) =>
        Cache.GetOrAdd((nodes, nonMembers, hocon), key => Read(key.Nodes, key.NonMembers, key.Hocon));

    /// <summary>Returns the settings of a host's node of a group of the catalogue. Without members, it only joins.</summary>
    public static RaftSettings OfReplica(int host, GroupId group, IReadOnlyList<RaftMember> members, string hocon)
    {
        var (list, expect) = (string.Join(", ", members.Select(member => $"\"{member}\"")), members.Count == 0 ? 9 : 0);
        var own = $"{hocon}\nraft {{ group = \"{group}\", members = [{list}], bootstrap-expect = {expect} }}";
        return Read(host + 1, ConfigurationFactory.ParseString(own));
    }

    /// <summary>Refuses a key that nothing reads, as a real node does.</summary>
    /// <param name="hocon">The settings of a test.</param>
    /// <param name="nodes">The number of nodes, with those that are no members.</param>
    /// <exception cref="RaftConfigurationException">There is such a key.</exception>
    public static void RefuseUnknownKeys(string hocon, int nodes)
    {
        if (string.IsNullOrWhiteSpace(hocon)) return;
        var config = ConfigurationFactory.ParseString(hocon);
        RefuseUnknownKeys(config, prefix: "", "raft", "akka", "nodes");
        foreach (var node in KeysOf(config.GetValue("nodes")))
        {
            if (!Enumerable.Range(1, nodes).Any(i => node == $"n{i}") || !config.GetValue($"nodes.{node}").IsObject())
                throw new RaftConfigurationException($"nodes.{node} is not the section of a node. The nodes are n1 to n{nodes}.");
            RefuseUnknownKeys(config.GetConfig($"nodes.{node}"), $"nodes.{node}.", "raft", "akka");
        }
    }

    private static void RefuseUnknownKeys(Config config, string prefix, params string[] sections)
    {
        if (KeysOf(config.Root).Except(sections).FirstOrDefault() is { } key)
            throw new RaftConfigurationException($"Nothing reads {prefix}{key}. Settings are below {prefix}raft.");
        if (UnknownKeys.In(config).FirstOrDefault() is { } why) throw new RaftConfigurationException(prefix + why);
    }

    private static string[] KeysOf(HoconValue? section) => section?.GetObject() is { } own ? [.. own.Items.Keys] : [];

    private static bool SaysHowToLead(string hocon)
    {
        if (hocon.Length == 0) return false;
        var config = ConfigurationFactory.ParseString(hocon);
        return LeadershipKeys.Any(config.HasPath);
    }

    private static RaftSettings[] Read(int nodes, int nonMembers, string hocon)
    {
        var shared = ConfigurationFactory.ParseString(hocon);
        Config Knowing(int members) => shared.HasPath("raft.bootstrap-expect")
            ? shared
            : ConfigurationFactory.ParseString($"raft.members = [{Members(members)}]").WithFallback(shared);
        var (inside, outside) = (Knowing(nodes), Knowing(nodes + nonMembers));
        return
        [
            .. Enumerable.Range(1, nodes).Select(i => Read(i, inside)),
            .. Enumerable.Range(nodes + 1, nonMembers).Select(i => Read(i, outside)),
        ];
    }

    private static string Members(int count) =>
        string.Join(", ", Enumerable.Range(1, count).Select(i => $"\"n{i}=n{i}:4053\""));

    private static RaftSettings Read(int node, Config shared)
    {
        var own = shared.GetConfig($"nodes.n{node}") ?? Config.Empty;
        return Read(ConfigurationFactory.ParseString($"raft.node-id = n{node}").WithFallback(own).WithFallback(shared));
    }

    private static RaftSettings Read(Config config) => new(config.WithFallback(Base).WithFallback(RaftConfig.Reference));
}
