using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>The node decides which entries its state store may get (docs/design/state-store.md).</summary>
public sealed class StoreCommitTests : RaftScenario
{
    /// <summary>A recovery applies such entries. If it is abandoned, a leader may still replace them.</summary>
    [Fact]
    public void An_entry_that_is_on_disk_but_not_committed_stays_out_of_the_store()
    {
        Node(term: 2);
        N2.Appends(term: 2, previous: (0, 0), [Entry(1, 2), Entry(2, 2)], commit: 1);
        N2.ExpectsAccepted(match: 2);
        var answers = new List<(long Index, int? Hashes)>();

        foreach (var index in (long[])[1, 2])
            Tell(new CommitWanted(new LogIndex(index), yes => answers.Add((index, yes?.EntryHashes.Count))), ActorRefs.Nobody);
        Settle();

        Assert.Equal([(1, 1), (2, null)], answers.Order());
    }
}
