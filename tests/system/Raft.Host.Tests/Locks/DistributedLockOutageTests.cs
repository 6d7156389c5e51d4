using Raft.Actors.Clients;
using Raft.Client;
using Raft.Coordination;
using Raft.DistributedLock;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Locks;

public sealed class DistributedLockOutageTests
{
    [Fact]
    public async Task A_silent_store_is_the_exception_of_the_client_long_before_the_client_gives_up()
    {
        await using var node = await TestNode.StartAsync(overrides: "raft.client.request-timeout = 1h", contact: TestNode.Silent);
        using var remote = new RaftKeyValueClient($"Endpoints={node.Url};Timeout=600");

        await Task.WhenAll(
            Assert.ThrowsAsync<RaftUnavailableException>(() => TryAsync(new KeyValueClient(node.Client).Coordinator)),
            Assert.ThrowsAsync<RaftRequestException>(() => TryAsync(remote.Coordinator)));
    }

    private static Task<RaftDistributedLockHandle?> TryAsync(Coordinator coordinator) =>
        new RaftDistributedLockProvider(coordinator, new LockOptions { AnswerTimeout = TimeSpan.Zero })
            .CreateLock("job").TryAcquireAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
}
