using Raft.Actors.Catalog;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

public sealed class SoleVoterTests
{
    [Fact]
    public void A_journal_makes_its_node_the_sole_voter_only_while_its_log_names_no_other()
    {
        var (n1, replica, index) = (new NodeId("n1"), new StoredReplica(isCatalog: false), new LogIndex(1));
        var grown = MembersCodec.Encode(ClusterConfiguration.First([n1, new NodeId("n2")], []));

        replica.Add(new ClusterFormed(new ClusterId("shop"), new GroupId("main"), n1, [n1]), 1);
        Assert.True(replica.IsSoleVoter);
        replica.Add(new EntriesAppended([new LogEntry(index, new Term(1), EntryKind.Configuration, grown)]), 2);
        Assert.False(replica.IsSoleVoter);
        replica.Add(new LogTruncated(index), 3);
        Assert.True(replica.IsSoleVoter);
    }
}
