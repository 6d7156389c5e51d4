using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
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
        var mover = new SlotMover(set, StepsOf(set), maxGroups: 8, time);

        await Assert.ThrowsAsync<OperationCanceledException>(() => mover.RunAsync(default));

        Assert.Equal((3, TimeSpan.FromSeconds(50) + SlotMover.Interval + SlotMover.LopsidedFor), (set.Count, now));
    }

    [Fact]
    public async Task A_further_process_splits_a_group_only_once_it_has_stayed()
    {
        var (now, wait) = (TimeSpan.Zero, TimeSpan.FromMinutes(30));
        var set = new OneGroup(() => false) { CountProcesses = () => now == TimeSpan.FromMinutes(20) ? 3 : 4 };
        var time = new SlotRetryOptions(TimeSpan.Zero, () => now, (pause, _) => Task.FromResult(now += pause));
        var mover = new SlotMover(set, StepsOf(set), maxGroups: 8, time) { SplitAfter = wait };

        await Assert.ThrowsAsync<OperationCanceledException>(() => mover.RunAsync(default));

        Assert.Equal((4, TimeSpan.FromMinutes(20) + SlotMover.Interval + wait), (set.Count, now));
    }

    [Fact]
    public async Task A_load_adds_no_group_for_a_process_that_may_be_passing()
    {
        var now = TimeSpan.Zero;
        var set = new OneGroup(() => true) { CountProcesses = () => 4 };
        var time = new SlotRetryOptions(TimeSpan.Zero, () => now, (pause, _) => Task.FromResult(now += pause));
        var mover = new SlotMover(set, StepsOf(set), maxGroups: 8, time) { SplitAfter = TimeSpan.FromHours(1) };

        await Assert.ThrowsAsync<OperationCanceledException>(() => mover.RunAsync(default));

        Assert.Equal(3, set.Count);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_recovered_group_trusts_its_slots_only_if_they_were_compared_after_that_recovery(int generation, bool trusts)
    {
        var note = new SlotsNote { Generations = { 1 } }.ToByteArray();
        var set = new OneGroup(() => false) { Note = new SetNote(1, note) };

        Assert.Equal(trusts, SlotRepair.IsDone(set, group: 0, generation));
    }

    private static MoveSteps StepsOf(OneGroup set) => new(new GroupCount(1), set.ClientOf);

    /// <summary>It ends the mover as soon as it is to grow.</summary>
    private sealed class OneGroup(Func<bool> isLopsided) : IGroupSet
    {
        public int Count { get; private set; } = 1;

        public Func<int> CountProcesses { get; init; } = () => 3;

        public int Processes => CountProcesses();

        public SetLoad Load => new(Replicas: 3, Bytes: 0, isLopsided());

        public SetNote Note { get; init; }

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
