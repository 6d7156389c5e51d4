using Akka.Configuration;
using Akka.Coordination;
using Raft.Actors.Configuration;
using Raft.Actors.Lease.Holding;
using Raft.Actors.Protocol;

namespace Raft.Actors.Lease;

/// <summary>Where leases are stored. Equal values share a client.</summary>
/// <param name="Group">The embedded group.</param>
/// <param name="Contacts">Its nodes, separated by commas; empty if they are not listed.</param>
/// <param name="ConnectionString">A cluster of <c>raft</c>; empty for the embedded group.</param>
internal sealed record StoreAddress(GroupId Group, string Contacts, string ConnectionString);

/// <summary>The section of a lease in the configuration. <c>lease.conf</c> describes its keys.</summary>
internal sealed record RaftLeaseSettings(StoreAddress Store, string Prefix, LeaseTimes Times)
{
    public const string Path = "akka.coordination.lease.raft";

    private const string Resolver = "akka.cluster.split-brain-resolver";
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(24);

    public static Config Defaults { get; } =
        ConfigurationFactory.FromResource("Raft.Actors.Lease.lease.conf", typeof(RaftLeaseSettings).Assembly);

    /// <summary>What the log calls these leases. The resolver's is lost earlier, while singletons and shards may go on.</summary>
    public string Subject { get; private init; } = "its leases";

    /// <exception cref="RaftConfigurationException">A setting is wrong.</exception>
    public static RaftLeaseSettings Read(Config section)
    {
        var defaults = Defaults.GetConfig(Path);
        var config = section.WithFallback(defaults);

        // Akka.Coordination adds the sections of all providers to that of each.
        var known = defaults.AsEnumerable().Select(key => key.Key);
        if (section.AsEnumerable().Where(key => !key.Value.IsObject()).Select(key => key.Key).Except(known).FirstOrDefault()
            is { } unknown)
            throw Refusal($"{unknown} is not a setting. There are {string.Join(", ", known)}.");
        try
        {
            var read = new SettingsReader(config);
            var store = new StoreAddress(
                read.Parsed("group", GroupId.Parse), string.Join(',', read.Members("contacts")), read.Text("connection-string"));
            return store is { Contacts.Length: > 0, ConnectionString.Length: > 0 }
                ? throw new RaftConfigurationException("contacts and connection-string are both set; remove one.")
                : new RaftLeaseSettings(store, read.Text("prefix"), TimesOf(config));
        }
        catch (Exception e) when (e is RaftConfigurationException or ArgumentException or FormatException or OverflowException)
        {
            throw Refusal(e.Message, e);
        }
    }

    public static RaftConfigurationException Refusal(string why, Exception? cause = null) =>
        cause is null ? new($"Raft lease: {why}") : new($"Raft lease: {why}", cause);

    /// <summary>Returns the name of the split-brain resolver's lease; null if the resolver has none.</summary>
    public static string? LeaseOfResolver(Config config, string system) =>
        config.GetString($"{Resolver}.active-strategy", "") != "lease-majority" ? null
        : config.GetString($"{Resolver}.lease-majority.lease-name", "")?.Trim() is { Length: > 0 } name ? name
        : $"{system}-akka-sbr";

    /// <summary>
    /// Returns the settings of the resolver's lease, which lasts no longer than <c>stable-after</c>. The resolver keeps it for a
    /// while after a decision. If the next partition cuts its holder off, it must have expired when the other side decides.
    /// </summary>
    public RaftLeaseSettings ForResolver(Config config)
    {
        var stableAfter = config.GetTimeSpan($"{Resolver}.stable-after");
        var timeToLive = stableAfter > Shortest ? stableAfter : Shortest;
        var share = timeToLive / Times.TimeToLive;
        var shorter = new LeaseTimes(timeToLive, Times.Interval * share, Times.Margin * share, Times.OperationTimeout);
        return share >= 1 ? this : this with { Times = shorter, Subject = "the lease of its split-brain resolver" };
    }

    private static LeaseTimes TimesOf(Config config)
    {
        var timeToLive = Duration(config, "heartbeat-timeout", Shortest);
        var operation = Duration(config, "lease-operation-timeout", TimeSpan.FromMilliseconds(100));
        var margin = config.GetString("stop-margin") == ""
            ? timeToLive / 5
            : Duration(config, "stop-margin", TimeSpan.FromMilliseconds(100));
        if (config.GetString("heartbeat-interval") != "") Duration(config, "heartbeat-interval", TimeSpan.FromMilliseconds(50));
        var interval = TimeSpan.FromTicks(Math.Min(TimeoutSettings.Create(config).HeartbeatInterval.Ticks, timeToLive.Ticks / 3));
        return margin + (2 * interval) <= timeToLive * 0.9
            ? new LeaseTimes(timeToLive, interval, margin, operation)
            : throw new RaftConfigurationException(
                "stop-margin and two heartbeat intervals exceed 90% of heartbeat-timeout, so one late heartbeat would lose "
                + "all leases. Raise heartbeat-timeout.");
    }

    /// <summary>Akka.NET reads the same keys, so only what it understands is accepted.</summary>
    private static TimeSpan Duration(Config config, string key, TimeSpan least)
    {
        var wrong = new RaftConfigurationException(
            $"{key} is '{config.GetString(key)}'; it must be a duration with a unit, from {least.TotalMilliseconds}ms to 24h.");
        if (DurationText.MissingUnit(config.GetString(key)) is not null) throw wrong;
        try
        {
            return config.GetTimeSpan(key) is var value && value >= least && value <= Longest ? value : throw wrong;
        }
        catch (Exception e) when (e is FormatException or OverflowException or ArgumentException)
        {
            throw wrong;
        }
    }
}
