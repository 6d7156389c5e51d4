using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Aspire.Hosting;
using Xunit;

namespace Raft.Aspire.Tests;

/// <summary>What the app host makes of a cluster, without processes.</summary>
public sealed class ModelTests : IDisposable
{
    private readonly AppHost _host = new();

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void A_cluster_has_one_to_nine_nodes(int replicas) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => _host.CreateBuilder().AddRaft("raft").WithReplicas(replicas));

    [Fact]
    public void Nodes_that_are_added_later_are_configured_too()
    {
        var names = new List<string>();

        _host.CreateBuilder().AddRaft("raft").ConfigureNodes(node => names.Add(node.Resource.Name)).WithReplicas(3);

        Assert.Equal(["raft-n1", "raft-n2", "raft-n3"], names);
    }

    [Theory]
    [InlineData(3, 1, HealthStatus.Unhealthy)]
    [InlineData(3, 2, HealthStatus.Healthy)]
    [InlineData(4, 2, HealthStatus.Unhealthy)]
    public async Task A_cluster_is_healthy_while_a_majority_is(int replicas, int running, HealthStatus expected)
    {
        var builder = _host.CreateBuilder();
        var raft = builder.AddRaft("raft").WithReplicas(replicas);
        await using var app = builder.Build();
        foreach (var node in raft.Resource.Nodes.Take(running))
            await app.ResourceNotifications.PublishUpdateAsync(node, s => s with { State = KnownResourceStates.Running });

        var health = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(c => c.Name == "raft_majority");

        Assert.Equal(expected, health.Status);
    }

    [Fact]
    public async Task A_data_folder_refuses_another_number_of_nodes()
    {
        DataFolder.Prepare(_host.CreateBuilder().AddRaft("old").WithReplicas(3).WithDataFolder("kept").Resource);
        var builder = _host.CreateBuilder();
        builder.AddRaft("raft").WithDataFolder("kept");
        await using var app = builder.Build();

        var e = await Assert.ThrowsAsync<DistributedApplicationException>(() => app.StartAsync(_host.Deadline));

        Assert.Contains("Use WithReplicas(3)", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_published_application_asks_for_a_connection_string_and_has_no_nodes()
    {
        var builder = _host.CreateBuilder("--operation", "publish");

        var raft = builder.AddRaft("raft").WithReplicas(3);

        Assert.Empty(builder.Resources.OfType<ExecutableResource>());
        Assert.Equal("{raft-connection.value}", raft.Resource.ConnectionStringExpression.ValueExpression);
    }
}
