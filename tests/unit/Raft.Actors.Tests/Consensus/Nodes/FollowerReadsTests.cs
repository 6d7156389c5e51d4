using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class FollowerReadsTests
{
    /// <summary>One message can end the role, so that the clients have to retry, and commit what a query waited for.</summary>
    [Fact]
    public void A_query_that_was_refused_is_not_answered_any_more()
    {
        var reads = new FollowerReads(capacity: 10);
        var ann = new RecordingRef("ann");
        for (var id = 1; id <= 3; id++)
        {
            reads.TryAdd(ann, new Query(id, default));
            if (id < 3) reads.BeginRequest(readId: id);
            if (id == 1) reads.OnReadIndex(requests: 1, new LogIndex(7));
        }

        Assert.Equal([1L, 2, 3], reads.DrainAll().Select(read => read.Query.RequestId));

        Assert.False(reads.IsAnswerable(new LogIndex(7)));
        Assert.Empty(reads.DrainAnswerable(new LogIndex(7)));
    }
}
