using System.Buffers;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A state machine writes no bytes, in one step or in several.</summary>
public sealed class EmptySnapshotTests : RaftScenario
{
    private int _steps = 2;

    [Fact]
    public void A_recovery_ends_although_the_last_part_of_its_snapshot_is_empty()
    {
        Store(Terms(1, 2), term: 2, votedFor: null, members: 3);

        Start(recovery: new ClusterRecovery(new ClusterId("recovered"), []));

        Assert.Equal("recovered", Status().ClusterId.Value);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(2, 1)]
    public void A_snapshot_is_completed_and_restored_however_many_entries_it_keeps(int steps, int kept)
    {
        _steps = steps;
        Store(Terms(1, 2), term: 2, votedFor: null, members: 1);
        Start(members: 1, settings: $"raft.snapshot-keep-entries = {kept}");
        Advance(ElectionTimeout);
        var client = CreateTestProbe();

        Tell(TakeSnapshot.Instance, client.Ref);

        var taken = client.ExpectMsg<SnapshotTaken>();
        CrashAndRestart();
        Assert.Equal((taken.Index, taken.Index), (Status().SnapshotIndex, Status().LastApplied));
    }

    private protected override IStateMachine Wrap(TextMachine machine) => new Stateless(_steps);

    private sealed class Stateless(int steps) : ICapturingStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IStateCapture Capture() => new Nothing(steps);

        public void RestoreNext(ref ReadOnlySequence<byte> snapshot, bool isFirst, bool isLast) => Assert.True(snapshot.IsEmpty);
    }

    private sealed class Nothing(int steps) : IStateCapture
    {
        public bool WriteNext(IBufferWriter<byte> snapshot, int bytes) => --steps > 0;

        public void Dispose()
        {
        }
    }
}
