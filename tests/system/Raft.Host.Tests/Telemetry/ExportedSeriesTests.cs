using Akka.Actor;
using Akka.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.Telemetry;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Telemetry;

/// <summary>What OpenTelemetry's SDK and Prometheus exporter, with their defaults, show of replicas that come and go.</summary>
public sealed class ExportedSeriesTests : IAsyncLifetime, IDisposable
{
    private static readonly NodeId N1 = new("n1"), N2 = new("n2"), N3 = new("n3");

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<ProcessMetrics> _processes = [];
    private WebApplication _exporter = null!;

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddOpenTelemetry().WithMetrics(metrics => metrics
            .AddMeter(RaftTelemetry.Name)
            .AddView(instrument => instrument.Meter.Scope == this ? null : MetricStreamConfiguration.Drop)
            .AddPrometheusExporter(prometheus => prometheus.ScrapeResponseCacheDurationMilliseconds = 0));
        _exporter = builder.Build();
        _exporter.MapPrometheusScrapingEndpoint();
        await _exporter.StartAsync();
    }

    public async Task DisposeAsync() => await _exporter.DisposeAsync();

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _http.Dispose();
    }

    [Fact]
    public async Task A_replica_that_leaves_takes_only_its_own_gauges_along()
    {
        var process = NewProcess();
        var (leaving, staying) = (Leader(process, "leaves"), Leader(process, "stays"));
        var before = await ScrapeAsync();

        leaving.Dispose();
        staying.Committed(staying.CommitBegins());
        var after = await ScrapeAsync();

        Assert.Equal(SeriesOf(before, "stays"), SeriesOf(after, "stays"));
        Assert.Equal("2", ValueOf(after, "raft_commit_duration_seconds_count", "stays"));
        Assert.Equal(("2", null), (ValueOf(before, "raft_role", "leaves"), ValueOf(after, "raft_role", "leaves")));
    }

    [Fact]
    public async Task A_node_keeps_its_metrics_when_one_of_its_groups_stops()
    {
        await using var node = await TestNode.StartAsync();
        var system = node.Group.Inspection.System;
        var own = $"raft {{ group = other, node-id = {node.Group.Self}, members = [\"{node.Group.Settings.Members[0]}\"] }}";
        var settings = new RaftSettings(ConfigurationFactory.ParseString(own).WithFallback(system.Settings.Config));
        var other = RaftGroup.Start(system, settings, () => new KeyValueStore());
        await node.PutAsync("/api/kv/a", "");
        Assert.Equal("0", ValueOf(await ScrapeAsync(node.Http, "/metrics"), "raft_watches", "other"));

        await other.StopAsync();
        var after = await ScrapeAsync(node.Http, "/metrics");

        Assert.Equal(("2", null), (ValueOf(after, "raft_role", "default"), ValueOf(after, "raft_watches", "other")));
    }

    [Fact]
    public async Task A_node_that_ends_leaves_the_metrics_of_another_one_in_the_same_program()
    {
        var ending = NewProcess();
        Leader(ending, "ends");
        Leader(NewProcess(), "stays");
        var before = await ScrapeAsync();

        ending.Dispose();
        await ScrapeAsync();
        var after = await ScrapeAsync();

        Assert.Contains("raft_role", SeriesOf(after, "stays"));
        Assert.Equal(SeriesOf(before, "stays"), SeriesOf(after, "stays"));
        Assert.Empty(SeriesOf(after, "ends"));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(202)]
    [InlineData(2000)]
    public async Task No_series_is_cut_off_and_the_trouble_of_the_last_group_shows(int groups)
    {
        var process = NewProcess();
        var replicas = Enumerable.Range(0, groups).Select(i => Leader(process, $"g{i}")).ToArray();
        await ScrapeAsync();

        replicas[^1].Limits.Add(this, () => [new("limit-9", 9, 10)]);
        replicas[^1].Refused("overloaded");
        replicas[^1].Gauges.Node = new NodeReading(RaftRole.Follower, default, default, default, default, 0, 0);
        var lines = await ScrapeAsync();

        Assert.DoesNotContain(lines, line => line.Contains("otel_metric_overflow", StringComparison.Ordinal));
        Assert.Equal("9", ValueOf(lines, "raft_limit_used", SeriesLimit.Others, "limit-9"));
        Assert.Equal("10", ValueOf(lines, "raft_limit_max", SeriesLimit.Others, "limit-9"));
        Assert.Equal(
            [1, 1, groups, 4 * groups],
            [Sum("raft_proposals_refused_total"), Sum("raft_alarm_no_leader"), Sum("raft_elections_total"),
                Sum("raft_append_round_trip_seconds_count")]);
        int Sum(string name) => Samples(lines, name).Sum(line => int.Parse(line.Split(' ')[1], provider: null));
    }

    [Fact]
    public async Task The_counter_of_further_groups_does_not_fall_when_one_of_them_leaves()
    {
        var process = NewProcess();
        var replicas = Enumerable.Range(0, 400).Select(i => Leader(process, $"g{i}")).ToArray();
        var before = ValueOf(await ScrapeAsync(), "raft_elections_total", SeriesLimit.Others, "won");

        replicas[^1].Dispose();

        Assert.Equal(("67", "67"), (before, ValueOf(await ScrapeAsync(), "raft_elections_total", SeriesLimit.Others, "won")));
    }

    [Fact]
    public async Task The_counters_of_alerts_are_zero_before_their_first_event()
    {
        await using var node = await TestNode.StartAsync();

        var lines = await ScrapeAsync(node.Http, "/metrics");

        Assert.Equal("0", ValueOf(lines, "raft_proposals_refused_total", "default", "overloaded"));
        Assert.Equal("0", ValueOf(lines, "raft_elections_total", "default", "lost"));
    }

    /// <summary>Returns a replica that has measured what a busy leader of three nodes does.</summary>
    private static NodeTelemetry Leader(ProcessMetrics process, string group)
    {
        var replica = new NodeTelemetry(new GroupId(group), N1, new StandingClock(), process);
        replica.Gauges.Node = new NodeReading(RaftRole.Leader, default, default, default, default, 0, 0) { KnowsLeader = true };
        replica.Gauges.Leader = new LeaderReading(0, 0, [new(N2, 0, 0, default), new(N3, 0, 0, default)]);
        replica.Limits.Add(replica, () => Enumerable.Range(0, 12).Select(i => new LimitUse($"limit-{i}", 100, 1000)));
        replica.ObserveLinks(() => [new(N2, 1), new(N3, 1)]);
        replica.ElectionOver(Election.Won);
        replica.Committed(replica.CommitBegins());
        foreach (var peer in new[] { N2, N3 })
        {
            replica.EntriesSent(peer, 1);
            replica.RoundTripEnds(peer, TimeSpan.Zero, "entries");
            replica.RoundTripEnds(peer, TimeSpan.Zero, "heartbeat");
        }

        return replica;
    }

    private static IEnumerable<string> Samples(string[] lines, string name, params string[] values) => lines.Where(
        line => line.StartsWith(name, StringComparison.Ordinal) && (name.Length == 0 || line[name.Length] == '{')
            && values.All(value => line.Contains($"=\"{value}\"", StringComparison.Ordinal)));

    private static string? ValueOf(string[] lines, string name, params string[] values) =>
        Samples(lines, name, values).SingleOrDefault()?.Split(' ')[1];

    private static string[] SeriesOf(string[] lines, string group) =>
        [.. Samples(lines, "", group).Select(line => line.Split('{')[0]).Order(StringComparer.Ordinal)];

    private static async Task<string[]> ScrapeAsync(HttpClient http, string url) =>
        (await http.GetStringAsync(url)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private Task<string[]> ScrapeAsync() => ScrapeAsync(_http, $"{_exporter.Urls.Single()}/metrics");

    private ProcessMetrics NewProcess()
    {
        _processes.Add(new ProcessMetrics(scope: this));
        return _processes[^1];
    }

    private sealed class StandingClock : ITimeProvider
    {
        public DateTimeOffset Now => DateTimeOffset.UnixEpoch;

        public TimeSpan MonotonicClock => TimeSpan.Zero;

        public TimeSpan HighResMonotonicClock => TimeSpan.Zero;
    }
}
