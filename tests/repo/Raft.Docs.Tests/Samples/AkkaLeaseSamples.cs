using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Raft.Actors.Lease;
using Raft.Hosting;

namespace Raft.Docs.Tests.Samples;

internal static class AkkaLeaseSamples
{
    public static void Embed(
        WebApplicationBuilder builder, string[] seeds, Props billing, Func<string, Props> cart, IMessageExtractor extractor)
    {
        var lease = new RaftLeaseOptions();
        var resolver = new LeaseMajorityOption { LeaseImplementation = lease };
        builder.Services.AddAkka("service", akka => akka
            .WithClustering(new ClusterOptions { SeedNodes = seeds, SplitBrainResolver = resolver })
            .WithSingleton<Billing>("billing", billing, new ClusterSingletonOptions { LeaseImplementation = lease })
            .WithShardRegion<Cart>("carts", cart, extractor, new ShardOptions { LeaseImplementation = lease }));
        builder.UseRaft(raft => raft.AddLease(lease));
    }

    private sealed record Billing;

    private sealed record Cart;
}
