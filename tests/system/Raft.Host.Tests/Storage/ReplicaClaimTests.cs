using Raft.Actors.Sql;
using Xunit;

namespace Raft.Host.Tests.Storage;

/// <summary>The folders that the replicas of a service take in a shared volume.</summary>
public sealed class ReplicaClaimTests
{
    [Fact]
    public void Each_replica_gets_its_own_folder_and_only_the_first_may_begin_a_cluster()
    {
        using var volume = new TempFolder();

        ReplicaClaim[] claims = [.. Enumerable.Range(0, 6).Select(_ => ReplicaClaim.Take(volume.Path))];

        Assert.Equal(["n1", "n2", "n3", "n4", "n5", "n6"], claims.Select(claim => claim.Node.Value));
        Assert.Equal("n1", Assert.Single(claims, claim => claim.WhyNoBootstrap is null).Node.Value);
        foreach (var claim in claims) claim.Held.Dispose();
    }

    [Fact]
    public void A_replica_takes_the_free_folder_that_was_held_last()
    {
        using var volume = new TempFolder();
        foreach (var (node, day) in new[] { ("n1", 1), ("n2", 3), ("n3", 2) })
        {
            using var held = FolderLock.Take(volume.File(node))!;
            File.SetLastWriteTimeUtc(held.SafeFileHandle, new DateTime(2020, 1, day, 0, 0, 0, DateTimeKind.Utc));
        }

        ReplicaClaim[] claims = [.. Enumerable.Range(0, 4).Select(_ => ReplicaClaim.Take(volume.Path))];

        Assert.Equal(["n2", "n3", "n1", "n4"], claims.Select(claim => claim.Node.Value));
        foreach (var claim in claims) claim.Held.Dispose();
    }
}
