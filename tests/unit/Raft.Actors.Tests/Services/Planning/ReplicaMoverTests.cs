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
        string? whyFull, int progress, bool isCancelled)
    {
        var process = new ScriptedProcess { IsReceiver = true, WhyFull = whyFull };
        var context = await process.FollowAsync();
        var mover = new ReplicaMover(context, new NodeRegistry(context));

        for (var round = 0; round < 2; round++)
        {
            (process.Now, process.CaughtUpPercent) = (round * context.Inquiries.Timeout, round * progress);
            var cluster = await context.GetClusterStatusAsync();
            await mover.ContinueAsync(cluster, cluster.ToLayout());
        }

        Assert.Equal(isCancelled, process.Commands.Exists(command => command.Placement?.Place is { Placement.Move: null }));
    }
}
