using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>A service that Kubernetes runs.</summary>
public sealed class PodTests : IDisposable
{
    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData]
    [InlineData("Discovery=shop-peers", "Tls=false")]
    public async Task A_pod_without_a_node_id_is_refused_before_it_takes_a_folder(params string[] settings)
    {
        await using var app = Pod("Production", settings).Build();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => app.StartAsync());

        Assert.StartsWith("In Kubernetes a node needs Raft:NodeId, because every", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_root.Path));
    }

    [Theory]
    [InlineData("Production", false, "NodeId=n1")]
    [InlineData("Production", true)]
    [InlineData("Development", false)]
    public async Task A_named_node_a_test_and_a_developer_may_run_in_a_pod(
        string environment, bool isTemporary, params string[] settings)
    {
        var builder = Pod(environment, settings);
        if (isTemporary) builder.WebHost.UseTemporaryRaftNode();
        await using var app = builder.Build();

        var akka = app.Services.GetRequiredService<AkkaConfigurationBuilder>();

        Assert.Equal("n1", akka.Configuration.Value.GetString("raft.node-id"));
    }

    private WebApplicationBuilder Pod(string environment, string[] settings)
    {
        var builder = Service.Builder(_root, environment, settings);
        builder.Configuration["KUBERNETES_SERVICE_HOST"] = "10.96.0.1";
        return builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>()));
    }
}
