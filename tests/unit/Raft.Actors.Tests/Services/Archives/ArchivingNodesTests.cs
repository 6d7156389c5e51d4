using Raft.Actors.Archives.Writing;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class ArchivingNodesTests
{
    [Fact]
    public async Task A_node_of_an_earlier_release_gets_no_unknown_message_and_after_a_rollback_only_one()
    {
        var other = new FakeService(new FakeStorage(), "a") { IsOld = true };
        var nodes = new ArchivingNodes(new NodeId("n2"), other);
        Task<CommitPosition?> AskAsync() => nodes.First.TryAskAsync<CommitPosition>(other.Self, new GetCommitPosition(), default);

        Assert.Null(await AskAsync());
        Assert.Equal((0, other.Self), (other.UnknownMessages, nodes.Unready.Single()));

        other.IsOld = false;
        Assert.NotNull(await AskAsync());
        Assert.Empty(nodes.Unready);

        other.IsOld = true;
        await AskAsync();
        await AskAsync();
        Assert.Equal(1, other.UnknownMessages);
    }
}
