using Raft.Actors.Sqlite;
using Xunit;

namespace Raft.Host.Tests.Storage;

public sealed class SharedSyncTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Those_who_ask_while_a_sync_runs_share_the_next_one_because_that_one_may_miss_what_they_need()
    {
        using var began = new SemaphoreSlim(0);
        using var mayEnd = new SemaphoreSlim(0);
        var sync = new SharedSync(() =>
        {
            began.Release();
            mayEnd.Wait(Patience);
        });
        var first = sync.RunAsync();
        Assert.True(await began.WaitAsync(Patience));

        var (second, third) = (sync.RunAsync(), sync.RunAsync());
        Assert.Same(second, third);
        Assert.NotSame(first, second);

        mayEnd.Release(2);
        await second.WaitAsync(Patience);
        Assert.Equal(1, began.CurrentCount);
    }

    [Fact]
    public async Task A_failed_sync_fails_for_those_who_waited_for_it_and_not_for_the_next()
    {
        var runs = 0;
        var sync = new SharedSync(() =>
        {
            if (runs++ == 0) throw new IOException("The disk failed.");
        });

        await Assert.ThrowsAsync<IOException>(sync.RunAsync);
        await sync.RunAsync();
    }
}
