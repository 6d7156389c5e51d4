using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Hosting;
using Raft.Aspire.Hosting;
using Raft.Client;

namespace Raft.Aspire.Tests;

/// <summary>The code of docs/aspire.md and of the packages' READMEs. The tests run it.</summary>
internal static class Samples
{
    public static IResourceBuilder<RaftResource> AddCluster(
        IDistributedApplicationBuilder builder, IResourceBuilder<ExecutableResource> shop)
    {
        var raft = builder.AddRaft("raft").WithReplicas(3);
        shop.WithReference(raft).WaitFor(raft);
        return raft;
    }

    public static void AddService(
        IDistributedApplicationBuilder builder, string project, IResourceBuilder<ExecutableResource> web)
    {
        var shop = builder.AddRaftService("shop", node => builder.AddDotnetProject(node, project));
        web.WithReference(shop).WaitFor(shop);
    }

    public static void SlowDownElections(IResourceBuilder<RaftResource> raft)
    {
        raft.ConfigureNodes(node => node.WithEnvironment("RAFT_ELECTION_TIMEOUT_MAX", "3s"));
    }

    public static IHost Service(string? connectionString)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:raft"] = connectionString;
        builder.AddRaftClient("raft");
        return builder.Build();
    }

    public static async Task<string> ReserveAsync(RaftKeyValueClient store, string seat, string guest)
    {
        if (await store.PutAsync($"seats/{seat}", guest, ifRevision: 0) is not null) return "reserved";
        var holder = await store.GetAsync($"seats/{seat}");
        return $"taken by {holder?.Text}";
    }
}
