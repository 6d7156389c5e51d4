using Xunit;

namespace Raft.Actors.Tests.Planning;

/// <summary>The process's copy of the catalogue says that its replica has moved away.</summary>
public sealed class ReplicaReconcilerTests
{
    [Fact]
    public async Task A_journal_is_deleted_when_both_leaders_confirm_that_its_replica_has_moved() =>
        Assert.Equal(["delete"], await new ScriptedProcess().StepsAsync());

    [Fact]
    public async Task A_node_runs_while_the_leader_of_its_group_counts_it() =>
        Assert.Equal(["start"], await new ScriptedProcess { IsVoter = _ => true }.StepsAsync());

    [Fact]
    public async Task A_node_runs_again_if_it_got_a_vote_before_it_had_stopped() =>
        Assert.Equal(["start"], await new ScriptedProcess { IsVoter = confirmations => confirmations > 1 }.StepsAsync());

    [Fact]
    public async Task A_leader_that_no_majority_confirms_is_not_believed() =>
        Assert.Equal(["start"], await new ScriptedProcess { IsDeposed = true }.StepsAsync());

    [Fact]
    public async Task A_journal_stays_if_the_replica_is_about_to_return() =>
        Assert.Equal(["start"], await new ScriptedProcess { Returns = true }.StepsAsync());
}
