using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

public sealed class GroupStateTests
{
    [Fact]
    public void What_an_entry_published_before_its_node_failed_is_not_added_to_the_next_one()
    {
        var (changes, group, index) = (new ChangeLog(maxBytes: 1000), new GroupId("g"), new LogIndex(1));
        new CommandContext(index) { Changes = changes.Published }.Publish("half done", new byte[1]);
        var restarted = new GroupState(new TextMachine(), group, changes, new TestGuards().Integrity.Guards);

        restarted.Apply(new LogEntry(index, new Term(1), EntryKind.NoOp, default));
        changes.AddPublished(index);

        Assert.Equal([index], changes.WithoutChanges([index]));
    }
}
