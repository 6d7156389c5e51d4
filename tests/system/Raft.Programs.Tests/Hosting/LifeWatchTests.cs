using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Programs.Tests.Hosting;

/// <summary>A process that is dead although it runs ends itself.</summary>
public sealed class LifeWatchTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(1);

    [Fact]
    public async Task Dead_at_two_looks_in_a_row_it_ends_with_the_reason()
    {
        var watch = LifeWatch.RunAsync(_ => Task.FromResult<string?>("The node has stopped."), Interval, default);

        var end = await Assert.ThrowsAsync<ProcessEndException>(() => watch);

        Assert.StartsWith("The node has stopped.", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dead_at_one_look_and_alive_at_the_next_it_goes_on()
    {
        var looks = 0;
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        var watch = LifeWatch.RunAsync(
            _ =>
            {
                if (++looks == 9) seen.SetResult();
                return Task.FromResult<string?>(looks % 2 == 0 ? "It has stopped." : null);
            },
            Interval,
            stop.Token);

        await seen.Task;

        Assert.False(watch.IsCompleted);
        await stop.CancelAsync();
    }
}
