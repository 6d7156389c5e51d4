using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>The process n1 knows of no groups, and has found the first one empty.</summary>
public sealed class GroupCountPollTests
{
    [Fact]
    public async Task A_new_service_begins_with_a_majority_of_its_first_voters() =>
        Assert.False(await PollAsync(voters: 3, areFirst: true, Unaware("n2")));

    [Fact]
    public async Task A_sole_voter_asks_nobody() =>
        Assert.False(await PollAsync(voters: 1, areFirst: true, new ProcessCalls { Node = "n2", Groups = 4 }));

    [Fact]
    public async Task One_process_with_further_groups_outweighs_a_majority_without() =>
        Assert.True(await PollAsync(voters: 3, areFirst: true, Unaware("n2"), new ProcessCalls { Node = "n3", Groups = 4 }));

    [Fact]
    public async Task A_process_of_an_earlier_release_has_further_groups() =>
        Assert.True(await PollAsync(voters: 3, areFirst: true, new ProcessCalls { Node = "n2" }));

    [Fact]
    public async Task Half_of_the_voters_are_too_few_whoever_else_answers()
    {
        var refused = await Assert.ThrowsAsync<RaftUnavailableException>(
            () => PollAsync(voters: 4, areFirst: true, Unaware("n1"), Unaware("n2"), Unaware("n9")));

        Assert.Contains("no answer from n3, n4: start all processes, or set Groups", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_recovery_every_voter_must_answer()
    {
        await Assert.ThrowsAsync<RaftUnavailableException>(() => PollAsync(voters: 3, areFirst: false, Unaware("n2")));
        Assert.False(await PollAsync(voters: 3, areFirst: false, Unaware("n2"), Unaware("n3")));
    }

    private static ProcessCalls Unaware(string node) => new() { Node = node, Groups = 0 };

    private static Task<bool> PollAsync(int voters, bool areFirst, params IReadOnlyList<ProcessCalls> reports)
    {
        IReadOnlyList<NodeId> all = [.. Enumerable.Range(1, voters).Select(number => new NodeId($"n{number}"))];
        return new GroupCountPoll(all[0], _ => Task.FromResult((all, areFirst)), _ => Task.FromResult(reports))
            .HasFurtherGroupsAsync(default);
    }
}
