using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Raft.Client;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Locks;

/// <summary>The provider for DistributedLock on Raft.Client.</summary>
public sealed class HttpDistributedLockTests(SharedNode shared) : IClassFixture<SharedNode>
{
    [Fact]
    public async Task Any_text_names_a_lock_of_its_own_and_reaches_the_store_unchanged_by_its_URL()
    {
        using var client = new RaftKeyValueClient($"Endpoints={shared.Node.Url};Timeout=60");
        await using var services = ClusterLockTests.ServicesOf(client);
        var locks = services.GetRequiredService<IDistributedLockProvider>();

        await using var all = await locks.TryAcquireAllLocksAsync(DistributedLockTests.Names);

        List<string> held = [];
        await foreach (var one in client.Locks.ListAsync()) held.Add(one.Name);
        Assert.Equal(DistributedLockTests.Names.Select(name => locks.CreateLock(name).Name).Order(StringComparer.Ordinal), held);
    }
}
