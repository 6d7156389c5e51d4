using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Raft.Actors.Lease;
using Raft.Actors.Sqlite;

namespace Raft.Docs.Tests.Samples;

internal static class AkkaLeaseSamples
{
    public static void Embed(
        AkkaConfigurationBuilder akka, string[] seeds, Props billing, Func<string, Props> cart, IMessageExtractor extractor)
    {
        var lease = new RaftLeaseOptions
        {
            Raft = raft =>
            {
                raft.NodeId = "n1";
                raft.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
            },
        };
        var resolver = new LeaseMajorityOption { LeaseImplementation = lease };
        akka.WithClustering(new ClusterOptions { SeedNodes = seeds, SplitBrainResolver = resolver })
            .WithSqliteJournal("data")
            .WithRaftLease(lease)
            .WithSingleton<Billing>("billing", billing, new ClusterSingletonOptions { LeaseImplementation = lease })
            .WithShardRegion<Cart>("carts", cart, extractor, new ShardOptions { LeaseImplementation = lease });
    }

    private sealed record Billing;

    private sealed record Cart;
}
