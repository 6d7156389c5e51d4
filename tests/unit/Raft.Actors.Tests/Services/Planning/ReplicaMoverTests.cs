using Raft.Actors.Planning;
using Xunit;

namespace Raft.Actors.Tests.Planning;

public sealed class ReplicaMoverTests
{
    [Theory]
    [InlineData("its disk is full", 0, true)]
    [InlineData("its disk is full", 10, false)]
    [InlineData(null, 0, false)]
    public async Task A_move_is_cancelled_early_only_if_its_receiver_is_full_and_makes_no_progress(
        string? whyFull, int progress, bool isCancelled) =>
        Assert.Equal(isCancelled, await IsCancelledAsync(new() { IsReceiver = true, WhyFull = whyFull }, timeouts: 1, progress));

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task A_move_waits_only_briefly_for_a_silent_receiver(int timeouts, bool isCancelled) =>
        Assert.Equal(isCancelled, await IsCancelledAsync(new() { IsReceiver = true, IsSilent = true }, timeouts, progress: 0));

    private static async Task<bool> IsCancelledAsync(ScriptedProcess process, int timeouts, int progress)
    {
        var context = await process.FollowAsync();
        var registry = new NodeRegistry(context);
        var mover = new ReplicaMover(context, registry);
        for (var round = 0; round <= timeouts; round++)
        {
            (process.Now, process.CaughtUpPercent) = (round * context.Inquiries.Timeout, round * progress);
            var cluster = await context.GetClusterStatusAsync();
            await registry.RecordAsync(cluster);
            await mover.ContinueAsync(cluster, cluster.ToLayout());
        }

        return process.Commands.Exists(command => command.Placement?.Place is { Placement.Move: null });
    }
}
