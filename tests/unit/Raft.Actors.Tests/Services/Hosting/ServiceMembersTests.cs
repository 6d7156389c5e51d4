using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>A service with placement that also has a group in every process.</summary>
public sealed class ServiceMembersTests
{
    private static readonly NodeId Old = new("old"), New = new("new");

    private readonly Service _service = new();

    [Fact]
    public async Task The_new_process_joins_before_the_old_one_is_drained_and_unplaced_groups_follow()
    {
        Assert.Equal(["system", "everywhere"], await ChangeAsync(MembersChange.Replace(Old, New)));
        Assert.Equal(["undrain new", "drain old", "change everywhere"], _service.Steps);
    }

    [Fact]
    public async Task A_change_that_makes_no_sense_changes_nothing()
    {
        MembersChange[] changes =
        [
            MembersChange.AddLearner(New), MembersChange.Remove(Old) with { IsForced = true }, MembersChange.Replace(Old, Old),
            MembersChange.Replace(new("mistyped"), new("absent")),
        ];

        foreach (var change in changes) await Assert.ThrowsAsync<MembersRefusedException>(() => ChangeAsync(change));

        Assert.Empty(_service.Steps);
    }

    [Fact]
    public async Task No_process_is_drained_for_one_that_is_down()
    {
        _service.States[New] = ProcessState.Silent;

        await Assert.ThrowsAsync<NoAnswerException>(() => ChangeAsync(MembersChange.Replace(Old, New)));

        Assert.Equal(["undrain new"], _service.Steps);
    }

    private Task<IReadOnlyList<string>> ChangeAsync(MembersChange change) =>
        _service.ChangeAsync(change, hasPlacement: true, CancellationToken.None);

    private sealed class Service() : ServiceMembers(waits: true)
    {
        public List<string> Steps { get; } = [];

        public Dictionary<NodeId, ProcessState?> States { get; } = new() { [Old] = ProcessState.Up, [New] = ProcessState.Up };

        protected override TimeSpan Now => field += TimeSpan.FromHours(1);

        public override Task SetDrainedAsync(NodeId node, bool isDrained, CancellationToken cancellation)
        {
            Steps.Add($"{(isDrained ? "drain" : "undrain")} {node}");
            if (isDrained) States[node] = ProcessState.Drained;
            return Task.CompletedTask;
        }

        protected override Task<(ProcessState? State, string Progress)?> LookAsync(NodeId node, CancellationToken cancellation) =>
            Task.FromResult<(ProcessState?, string)?>((States.GetValueOrDefault(node), ""));

        protected override Task<IEnumerable<string>> ListUnplacedAsync(CancellationToken cancellation) =>
            Task.FromResult<IEnumerable<string>>(["system", "everywhere"]);

        protected override Task<bool> ChangeGroupAsync(string group, MembersChange change, CancellationToken cancellation)
        {
            Steps.Add($"change {group}");
            return Task.FromResult(true);
        }
    }
}
