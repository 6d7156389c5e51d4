using Raft.Actors.Clients;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Slots;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Slots;

public sealed class SlotMoverTests
{
    [Fact]
    public async Task A_load_splits_a_group_only_after_a_whole_minute()
    {
        var now = TimeSpan.Zero;
        var set = new OneGroup(() => now != TimeSpan.FromSeconds(50));
        var time = new SlotRetryOptions(TimeSpan.Zero, () => now, (pause, _) => Task.FromResult(now += pause));
        var mover = new SlotMover(set, new MoveSteps(1, set.ClientOf), maxGroups: 8, time);

        await Assert.ThrowsAsync<OperationCanceledException>(() => mover.RunAsync(default));

        Assert.Equal((3, TimeSpan.FromSeconds(50) + SlotMover.Interval + SlotMover.LopsidedFor), (set.Count, now));
    }

    /// <summary>It ends the mover as soon as it is to grow.</summary>
    private sealed class OneGroup(Func<bool> isLopsided) : IGroupSet
    {
        public int Count { get; private set; } = 1;

        public int Processes => 3;

        public SetLoad Load => new(Replicas: 3, Bytes: 0, isLopsided());

        public SetNote Note => default;

        public IRaftClient ClientOf(int number) => throw new NotSupportedException();

        public int GenerationOf(int number) => 0;

        public Task GrowAsync(int count, CancellationToken cancellationToken)
        {
            Count = count;
            throw new OperationCanceledException();
        }

        public Task<SetNote> ReadNoteAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<bool> TrySetNoteAsync(long version, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task RunAsPlannerAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
