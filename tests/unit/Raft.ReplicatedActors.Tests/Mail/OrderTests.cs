using Raft.Actors.Clients;
using Raft.Actors.Effects;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Mail;

/// <summary>The messages of one sender to one receiver are handled in order.</summary>
public sealed class OrderTests : ClerkTests
{
    [Fact]
    public async Task A_message_that_has_overtaken_its_predecessor_is_given_back()
    {
        await TellAsync("ann", new Send("bob", ["a", "b"]));
        var (first, second) = (Outbox[0], Behind(Outbox[0], Outbox[1]));

        await Assert.ThrowsAsync<OverloadedException>(() => Bank.DeliverAsync(second));
        await Bank.DeliverAsync(first);
        await Bank.DeliverAsync(second);

        Assert.Equal(["a 0", "b 0"], Desk.Tried);
    }

    [Fact]
    public async Task Messages_in_order_share_a_commit_and_keep_their_order_in_a_failover()
    {
        await TellAsync("ann", new Send("bob", ["a", "b", "c"]));
        var sent = SendAllUncommitted();
        Assert.Equal(3, Node.Uncommitted);

        Node.Commit(1);
        Node.HoldsCommits = false;
        Node.FailOver();
        await Task.WhenAll(sent);

        Assert.Equal(["a", "b", "c"], await NotesOfAsync("bob"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("refuse")]
    public async Task A_message_takes_no_effect_if_the_decision_of_its_predecessor_is_lost(string first)
    {
        await TellAsync("ann", new Send("bob", [first, "b"]));
        var sent = SendAllUncommitted();

        Node.HoldsCommits = false;
        Node.ExpireNext();

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => sent[0]);
        await Assert.ThrowsAsync<OverloadedException>(() => sent[1]);
        Assert.Empty(await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task A_message_waits_behind_one_whose_failure_is_not_committed_yet()
    {
        Desk.Failing.Add("a");
        await TellAsync("ann", new Send("bob", ["a", "b"]));
        var sent = SendAllUncommitted();

        Node.HoldsCommits = false;
        Node.Run();
        await Task.WhenAll(sent);

        Assert.Equal(["a 0"], Desk.Tried);
        Assert.Equal(1, Assert.Single(await FailedAsync()).Behind);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_behind_a_failed_one_keep_their_order_on_a_new_leader(bool isFromSnapshot)
    {
        Desk.Failing.UnionWith(["a", "c"]);
        await SendAsync("ann", "bob", "a", "b", "c");
        if (isFromSnapshot) Bank.Restart(partBytes: 11);
        else Node.FailOver();
        await SendAsync("ann", "bob", "d");
        Desk.Failing.Remove("a");
        await AtAsync(1);
        await SendAsync("ann", "bob", "e");
        Desk.Failing.Clear();
        await AtAsync(2);
        await SendAsync("ann", "bob", "f");

        Assert.Equal(["a", "b", "c", "d", "e", "f"], await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task The_barrier_of_a_sender_that_has_moved_passes_when_its_former_group_has_delivered()
    {
        await TellAsync("ann", new Send("bob", ["a"]));
        var end = Assert.Single(Lanes.EndsIn(Outbox, group: 0, new HashSet<string> { "Clerk/ann" }));
        var barrier = new Effect(Guid.AllBitsSet, TimeSpan.Zero, Lanes.BarrierFor(end));

        await Assert.ThrowsAsync<ActorRefusedException>(() => Bank.DeliverAsync(barrier));
        await Bank.DeliverAsync();
        await Bank.DeliverAsync(barrier);

        Assert.Equal(["a 0"], Desk.Tried);
        Assert.Empty(Bank.Lost);
    }

    private static Effect Behind(Effect first, Effect next) => next with { After = (first.Id, first.Due) };

    private Task[] SendAllUncommitted()
    {
        Node.HoldsCommits = true;
        Effect[] lane = [Outbox[0], .. Outbox.Zip(Outbox[1..], Behind)];
        return [.. lane.Select(effect => Bank.DeliverAsync(effect))];
    }
}
