using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Configuration;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class PluginReadinessTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_process_that_starts_while_the_first_group_is_down_is_only_degraded()
    {
        await using var service = await StartAsync(down: 0);

        await Eventually.GetAsync(service.ReadinessAsync, status => status == HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_process_that_starts_while_a_later_group_is_down_serves_the_actors_of_the_others()
    {
        await using var service = await StartAsync(down: 1);
        var id = Enumerable.Range(0, 100).Select(i => $"diary-{i}").First(one => PersistenceGroups.NumberOf(one, 2) == 0);

        Assert.Equal("done", await service.Open(id).WriteAsync("a"));
        await Eventually.GetAsync(service.ReadinessAsync, status => status == HealthStatus.Degraded);
    }

    [Fact]
    public async Task A_process_with_another_number_of_groups_is_not_ready_and_uses_none()
    {
        await using (var first = await Service.StartAsync(_folder)) await first.Open("diary").WriteAsync("a");
        await using var service = await Service.StartAsync(_folder, groups: 2);

        await Assert.ThrowsAsync<RaftConfigurationException>(() => PersistenceGroups.Of(service.System).GetAsync(1).AsTask());
        Assert.Equal(HealthStatus.Unhealthy, await service.ReadinessAsync());
    }

    /// <summary>One of two groups needs a second member, which never starts.</summary>
    private Task<Service> StartAsync(int down)
    {
        var port = RaftProcess.FreePorts(2);
        var (n1, n2) = ($"n1=127.0.0.1:{port}", $"n2=127.0.0.1:{port + 1}");
        return Service.StartAsync(akka => akka
            .WithSqliteJournal(_folder.Path)
            .WithRaftPersistence(persistence =>
            {
                persistence.Groups = 2;
                persistence.Raft = raft => (raft.NodeId, raft.Members) = ("n1", [n1]);
            })
            .AddHocon($"""raft.groups.persistence-{down}.members = ["{n1}", "{n2}"]""", HoconAddMode.Prepend));
    }
}
