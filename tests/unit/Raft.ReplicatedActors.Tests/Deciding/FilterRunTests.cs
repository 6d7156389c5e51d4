using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed class FilterRunTests : WorkerTests
{
    [Theory]
    [InlineData("")]
    [InlineData("Raft.ReplicatedActors.Tests.Deciding.WorkTogether")]
    public void Only_a_leader_that_knows_the_mark_finds_the_handler(string fullType)
    {
        var marked = FilterRuns.Of(new Call { Kind = nameof(Worker), Type = nameof(WorkTogether), FullType = fullType });

        Assert.Null(Bank.Catalog.FindHandler(marked, isCommand: true, groupVersion: 1));
        Assert.True(FilterRuns.IsUnknown(marked, Bank.Catalog.Unknown(marked, groupVersion: 1)));
        Assert.NotNull(Bank.Catalog.FindHandler(FilterRuns.Unmarked(marked), isCommand: true, groupVersion: 1));
    }
}
