using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>What a leader reports about a change of the members (docs/design/members.md).</summary>
public sealed class MembersStatusTests : RaftScenario
{
    /// <summary>Until then, the leader refuses the next change.</summary>
    [Fact]
    public void The_members_are_changing_until_the_last_entry_of_the_change_is_committed()
    {
        var members = new ClusterConfiguration([Voter(N1), Voter(N2.Id), Voter(N3.Id)], [], []);
        var entry = new LogEntry(new LogIndex(1), new Term(1), EntryKind.Configuration, MembersCodec.Encode(members));
        var term = Leader([entry]);
        Assert.True(Status().IsChangingMembers);

        N2.Accepts(term, match: 2);

        Assert.False(Status().IsChangingMembers);
    }

    private static ConfiguredMember Voter(NodeId node) => new(node, Journal: 0, Address: "");
}
