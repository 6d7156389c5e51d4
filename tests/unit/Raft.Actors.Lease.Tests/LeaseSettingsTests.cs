using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Configuration;
using Raft.Actors.Lease.Holding;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Actors.Lease.Tests;

public sealed class LeaseSettingsTests
{
    [Theory]
    [InlineData("heartbeat-timeout = 20", "heartbeat-timeout is '20'; it must be a duration with a unit")]
    [InlineData("heartbeat-timeout = soon", "heartbeat-timeout is 'soon'")]
    [InlineData("heartbeat-timeout = 86400", "heartbeat-timeout is '86400'; it must be a duration with a unit")]
    [InlineData("heartbeat-interval = 2", "heartbeat-interval is '2'")]
    [InlineData("heartbeat-interval = 10s", "less than half")]
    [InlineData("stop-margin = 15s", "Raise heartbeat-timeout")]
    [InlineData("lease-operation-timeout = 0s", "lease-operation-timeout is '0s'")]
    [InlineData("heartbeat-timout = 9s", "heartbeat-timout is not a setting")]
    [InlineData("group = \"a b\"", "group:")]
    [InlineData("contacts = [n1]", "contacts:")]
    [InlineData("contacts = [\"n1=a:1\"], connection-string = x", "both set")]
    public void A_wrong_setting_is_refused_by_its_name(string keys, string sentence) => Assert.Contains(
        sentence, Assert.Throws<RaftConfigurationException>(() => Read(keys)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_margin_and_the_interval_follow_a_timeout_that_is_set_alone()
    {
        var options = new RaftLeaseOptions { HeartbeatTimeout = TimeSpan.FromSeconds(3) };

        var section = ConfigurationFactory.ParseString(options.ToHocon()).GetConfig(options.ConfigPath);

        Assert.Equal(Seconds(3, 0.3, 0.6, 5), RaftLeaseSettings.Read(section).Times);
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(60, 20)]
    public void The_lease_of_the_resolver_lasts_no_longer_than_stable_after(int stableAfter, int expected)
    {
        var config = ConfigurationFactory.ParseString($"akka.cluster.split-brain-resolver.stable-after = {stableAfter}s");

        Assert.Equal(Seconds(expected, expected / 10, expected / 5, 5), Read("group = g").ForResolver(config).Times);
    }

    [Theory]
    [InlineData(null, "There is no store")]
    [InlineData("Endpoint=secret", "The connection string has an unknown key")]
    public async Task A_store_that_cannot_be_used_fails_the_start(string? connectionString, string sentence)
    {
        using var host = Service.HostOf(akka => akka
            .AddHocon("akka.actor.provider = local", HoconAddMode.Prepend)
            .WithRaftLease(new RaftLeaseOptions { ConnectionString = connectionString }));

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains(sentence, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_is_not_ready_before_its_store_has_granted_a_lease()
    {
        var options = new RaftLeaseOptions { ConnectionString = $"Endpoints=http://127.0.0.1:{RaftProcess.FreePorts(1)}" };
        using var host = Service.HostOf(akka => akka.WithRaftLease(options));
        await host.StartAsync();

        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal(HealthStatus.Unhealthy, report.Entries["raft.lease"].Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_process_that_starts_while_its_own_group_of_leases_is_down_is_only_degraded()
    {
        using var folder = new TempFolder();
        var port = RaftProcess.FreePorts(2);
        var options = new RaftLeaseOptions
        {
            Raft = raft => (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{port}", $"n2=127.0.0.1:{port + 1}"]),
        };
        using var host = Service.HostOf(akka => akka.WithSqliteJournal(folder.Path).WithRaftLease(options)
            .AddHocon("akka.coordinated-shutdown.run-by-actor-system-terminate = off", HoconAddMode.Prepend));
        await host.StartAsync();

        var report = await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == "raft.lease");
        await host.Services.GetRequiredService<ActorSystem>().Terminate();

        Assert.Equal(HealthStatus.Degraded, report.Status);
    }

    private static RaftLeaseSettings Read(string keys) => RaftLeaseSettings.Read(ConfigurationFactory.ParseString(keys));

    private static LeaseTimes Seconds(double timeToLive, double interval, double margin, double operation) => new(
        TimeSpan.FromSeconds(timeToLive), TimeSpan.FromSeconds(interval),
        TimeSpan.FromSeconds(margin), TimeSpan.FromSeconds(operation));
}
