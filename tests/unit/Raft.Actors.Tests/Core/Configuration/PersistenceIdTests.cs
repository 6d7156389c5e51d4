using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Configuration;

/// <summary>The name of a node's journal within its database.</summary>
public sealed class PersistenceIdTests
{
    private static readonly ClusterId Shop = new("shop");

    [Fact]
    public void Journals_of_earlier_versions_keep_their_name() =>
        Assert.Equal("raft-default-n1", RaftSettings.PersistenceIdOf(null, new GroupId("default"), new NodeId("n1")));

    [Fact]
    public void With_a_cluster_names_with_dashes_are_never_confused()
    {
        var one = RaftSettings.PersistenceIdOf(Shop, new GroupId("a"), new NodeId("b-c"));
        var other = RaftSettings.PersistenceIdOf(Shop, new GroupId("a-b"), new NodeId("c"));

        Assert.Equal(("shop/a/b-c", "shop/a-b/c"), (one, other));
    }
}
