using Raft.Actors.Clients;
using Raft.Actors.Effects;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Mail;

/// <summary>The limits of messages, inboxes and the outbox.</summary>
public sealed class BoundsTests : ClerkTests
{
    private static readonly string Large = new('x', 300_000);

    [Theory]
    [InlineData("message")]
    [InlineData("ifRefused")]
    [InlineData("reminder")]
    public async Task A_command_fails_if_it_sends_what_could_never_be_delivered(string what)
    {
        Node.MaxCommandBytes = Bank.MaxCommandBytes = 2000;
        var text = new string('x', 1900);

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => TellAsync("ann", what switch
        {
            "message" => new Send("bob", ["a", text]),
            "ifRefused" => new SendWithReturn("bob", "a", text),
            _ => new Schedule("delay", text),
        }));

        Assert.Contains("and raft.max-command-bytes is 2000", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Outbox);
    }

    [Fact]
    public async Task The_largest_message_that_can_be_sent_arrives()
    {
        Node.MaxCommandBytes = Bank.MaxCommandBytes = 2000;
        var (from, to, length) = (new string('€', 255), new string('€', 100), 600);
        while (TellAsync(from, new Send(to, [new string('x', length)])).IsFaulted) length--;

        var early = Outbox[0] with { After = (Guid.Empty, TimeSpan.MaxValue), IsRepeated = true };
        await Assert.ThrowsAsync<OverloadedException>(() => Bank.DeliverAsync(early));
        await Bank.DeliverAsync();

        Assert.InRange(length, 1, 599);
        Assert.Equal(length, Assert.Single(await NotesOfAsync(to)).Length);
    }

    [Fact]
    public async Task A_message_that_is_too_large_comes_back_if_it_can_and_the_next_one_follows()
    {
        Node.MaxCommandBytes = Bank.MaxCommandBytes = 2000;
        await TellAsync("ann", new SendWithReturn("bob", new string('x', 1850), "back"));
        await SendAsync("ann", "bob", "b");

        Assert.Equal(["b 0", "back 0"], Desk.Tried);
    }

    [Fact]
    public async Task When_a_sender_has_filled_half_of_an_inbox_its_messages_stay_with_it_and_others_get_in()
    {
        Desk.Failing.UnionWith(["a", "other"]);
        await SendAsync("ann", "bob", ["a", .. Enumerable.Repeat("b", (Inbox.MaxCount / 2) - 1)]);
        await TellAsync("ann", new Send("bob", ["c"]));

        var held = await Assert.ThrowsAsync<OutcomeUnknownException>(() => Bank.DeliverAsync(Outbox[0]));
        await TellAsync("cid", new Send("bob", ["other"]));
        await Bank.DeliverAsync(Outbox[1]);

        Assert.Equal("Clerk/bob has too many failed messages, so this one stays with its sender.", held.Message);
        Assert.Equal([(Inbox.MaxCount / 2) - 1, 0], (await FailedAsync()).Select(failed => failed.Behind));
    }

    [Fact]
    public void An_inbox_is_limited_by_its_bytes_too()
    {
        var content = Google.Protobuf.UnsafeByteOperations.UnsafeWrap(new byte[Inbox.MaxBytes / 2]);
        var rows = new InboxRows(new StateTables());
        bool HasRoomIn(string lane) => new Inbox(rows, "eve", rows.SizeOf("eve")).HasRoomIn(lane);

        rows.Append("eve", new InboxMessage { Lane = "ann", Call = content });
        Assert.Equal((false, true), (HasRoomIn("ann"), HasRoomIn("bob")));
        rows.Append("eve", new InboxMessage { Lane = "bob", Call = content });
        Assert.False(HasRoomIn("cid"));
        rows.ReplaceFirst("eve", "ann", message: null);
        Assert.True(HasRoomIn("cid"));
    }

    [Fact]
    public async Task Inboxes_count_towards_the_quota()
    {
        Desk.Failing.Add("a");
        await SendAsync("ann", "bob", "a", Large);

        Assert.InRange(Bank.Machine.StateBytes, Large.Length, Large.Length + 2000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_sender_with_too_many_undelivered_messages_to_an_actor_is_refused_and_others_go_on(bool isNewLeader)
    {
        await FillLaneAsync("ann", "bob");
        if (isNewLeader) Node.FailOver();

        var refusal = await Assert.ThrowsAsync<ActorRefusedException>(() => TellAsync("ann", new Send("bob", ["b"])));
        await TellAsync("ann", new Send("cid", ["to another"]));
        await TellAsync("cid", new Send("bob", ["from another"]));
        await Bank.DeliverAsync(Outbox[0]);
        await TellAsync("ann", new Send("bob", ["b"]));

        Assert.StartsWith("Clerk/ann has too many undelivered messages to Clerk/bob", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_whose_handler_finds_no_room_in_the_outbox_is_tried_again()
    {
        await FillLaneAsync("bob", "cid");
        await TellAsync("ann", new Send("bob", ["pass on"]));

        await Bank.DeliverAsync(Outbox[^1]);

        Assert.Equal(FailedMessageStatus.Retrying, Assert.Single(await FailedAsync()).Status);
    }

    [Fact]
    public async Task The_undelivered_messages_of_a_group_are_limited_by_its_quota()
    {
        Node.MaxStateBytes = 100_000;
        await TellAsync("ann", new Send("bob", [Large]));

        var refusal = await Assert.ThrowsAsync<ActorRefusedException>(() => TellAsync("cid", new Send("dan", ["a"])));
        await TellAsync("cid", new Note("sends nothing"));

        Assert.Contains("raft.max-state-bytes", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("effect")]
    [InlineData("delay")]
    public async Task Effects_and_reminders_with_a_delay_are_limited_by_the_quota_under_any_leader(string how)
    {
        Node.MaxStateBytes = 100_000;
        await TellAsync("ann", new Schedule(how, Large));

        await Assert.ThrowsAsync<ActorRefusedException>(() => TellAsync("bob", new Schedule(how, "a")));
        Node.FailOver();
        await Assert.ThrowsAsync<ActorRefusedException>(() => TellAsync("bob", new Schedule(how, "a")));
        Node.Outbox.Remove(Outbox[0].Id);
        await TellAsync("bob", new Schedule(how, "a"));

        Assert.Single(Outbox);
    }

    /// <summary>One command may exceed the limit, which applies to those after it.</summary>
    private async Task FillLaneAsync(string from, string to)
    {
        await TellAsync(from, new Send(to, ["a"]));
        var sent = Outbox[0];
        for (var i = 1; i < LaneSizes.MaxCount; i++) Node.Outbox.Add(sent with { Id = new Guid(i, 0, 0, new byte[8]) });
    }
}
