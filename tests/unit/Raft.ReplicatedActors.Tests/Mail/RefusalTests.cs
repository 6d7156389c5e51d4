using Google.Protobuf;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Mail;

/// <summary>What becomes of a refused message or reminder that no sender gets back.</summary>
public sealed class RefusalTests : ClerkTests
{
    [Fact]
    public async Task It_is_kept_with_its_reason_and_not_tried_again_and_later_messages_go_on()
    {
        await SendAsync("ann", "bob", "refuse", "b");
        await AtAsync(100_000);
        Bank.Restart();

        var kept = Assert.Single(await FailedAsync());
        Assert.Equal((FailedMessageStatus.Refused, "No.", "Clerk/ann", 0), (kept.Status, kept.Error, kept.Sender, kept.Behind));
        Assert.Equal(["refuse 0", "b 0"], Desk.Tried);
        Assert.Equal(new FailedMessageCounts(0, 0, 0, 0) { Refused = 1 }, await CountsAsync());
        Assert.Empty(Bank.Lost);
    }

    [Fact]
    public async Task It_can_be_resent_until_it_is_accepted_or_be_discarded()
    {
        await SendAsync("ann", "bob", "refuse", "refuse");
        var kept = await FailedAsync();

        Assert.True(await ResendAsync(kept[0]));
        await AtAsync(1);
        Assert.Equal(kept.Select(one => (one.Id, one.Status)), (await FailedAsync()).Select(one => (one.Id, one.Status)));
        Desk.AcceptsAll = true;
        Assert.True(await ResendAsync(kept[0]) && await DiscardAsync(kept[1]));
        await AtAsync(2);

        Assert.Equal(["refuse"], await NotesOfAsync("bob"));
        Assert.Empty(await FailedAsync());
    }

    [Fact]
    public async Task A_refusal_in_a_later_attempt_lets_the_messages_behind_it_go_on()
    {
        Desk.Failing.Add("refuse");
        await SendAsync("ann", "bob", "refuse", "b");
        Desk.Failing.Clear();

        await AtAsync(1, 2);

        Assert.Equal(["b"], await NotesOfAsync("bob"));
        Assert.Equal(new FailedMessageCounts(0, 0, 0, 0) { Refused = 1 }, await CountsAsync());
    }

    [Fact]
    public async Task A_refused_compensation_is_kept_by_the_sender()
    {
        await TellAsync("ann", new SendWithReturn("bob", "refuse", Back: "refuse"));
        await AtAsync(0);

        var kept = Assert.Single(await FailedAsync());
        Assert.Equal(("ann", "Clerk/bob"), (kept.Name, kept.Sender));
    }

    [Theory]
    [InlineData("delay")]
    [InlineData("date")]
    [InlineData("period")]
    public async Task A_reminder_keeps_its_last_refused_firing_until_it_is_cancelled(string how)
    {
        await TellAsync("bob", new Schedule(how, "refuse"));
        await AtAsync(100, 200, 300);
        var kept = Assert.Single(await FailedAsync());

        await TellAsync("bob", new Unschedule());

        Assert.Equal((FailedMessageStatus.Refused, "later"), (kept.Status, kept.Reminder));
        Assert.Empty(await FailedAsync());
    }

    [Fact]
    public async Task The_deletion_of_an_actor_ends_its_refused_reminders_but_not_its_messages()
    {
        await TellAsync("bob", new Schedule("date", "refuse"));
        await AtAsync(100);

        await SendAsync("ann", "bob", "refuse", "delete");

        Assert.Equal("Clerk/ann", Assert.Single(await FailedAsync()).Sender);
    }

    [Fact]
    public async Task Resending_does_not_repeat_the_commands_that_its_handler_has_awaited()
    {
        await TellAsync("ann", new Entrust("bob", ["a", "refuse"]));
        await AtAsync(0);

        await ResendAsync(Assert.Single(await FailedAsync()));
        await AtAsync(100_000);

        Assert.Equal(["a"], await NotesOfAsync("expert"));
    }

    [Fact]
    public async Task With_a_member_of_the_previous_release_it_is_parked_and_still_holds_up_nothing()
    {
        Node.MembersFormat = Formats.Rows;

        await SendAsync("ann", "bob", "refuse", "b");

        Assert.Equal(Formats.Rows, Bank.Machine.Format);
        Assert.Equal(new FailedMessageCounts(0, 0, 1, 0), await CountsAsync());
        Assert.Equal(["b"], await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task With_such_a_member_a_refusal_in_a_later_attempt_parks_it_in_its_lane()
    {
        Node.MembersFormat = Formats.Rows;
        Desk.Failing.Add("refuse");
        await SendAsync("ann", "bob", "refuse", "b");
        Desk.Failing.Clear();

        await AtAsync(1, 2);

        Assert.Equal(new FailedMessageCounts(0, 0, 1, 1), await CountsAsync());
    }

    [Fact]
    public async Task It_counts_towards_the_quota()
    {
        await SendAsync("ann", "bob", "refuse");
        var bytes = Bank.Machine.StateBytes;

        await DiscardAsync(Assert.Single(await FailedAsync()));

        Assert.InRange(bytes - Bank.Machine.StateBytes, 256, 1000);
    }

    [Fact]
    public void It_takes_no_room_from_failed_messages()
    {
        var content = UnsafeByteOperations.UnsafeWrap(new byte[Inbox.MaxBytes]);
        var rows = new InboxRows(new StateTables());
        bool HasRoom() => new Inbox(rows, "eve", rows.SizeOf("eve")).HasRoomIn("ann");

        rows.Append("eve", new InboxMessage { Lane = "1", Call = content, Status = InboxStatus.Refused });
        Assert.True(HasRoom());
        rows.ReplaceFirst("eve", "1", new InboxMessage { Lane = "1", Call = content, Status = InboxStatus.Retrying });
        Assert.False(HasRoom());
    }

    [Fact]
    public async Task It_is_kept_although_the_inbox_is_full()
    {
        var large = new string('x', Inbox.MaxBytes);
        Bank.Machine.Inboxes.Restore("Clerk/bob", new StoredInbox
        {
            Messages = { new InboxMessage { Lane = "Clerk/cid", Error = large } },
        });

        await SendAsync("ann", "bob", "refuse");

        Assert.Equal(1, (await CountsAsync()).Refused);
    }

    [Fact]
    public async Task They_are_listed_in_pages_and_discarded_by_their_status()
    {
        Desk.Failing.Add("a");
        await SendAsync("ann", "bob", "refuse", "refuse", "refuse", "a");
        var (messages, refused) = (Bank.Inspector.Messages, new FailedMessageFilter { Status = FailedMessageStatus.Refused });
        var first = await messages.ListAsync(refused, limit: 2);
        var second = await messages.ListAsync(refused, first.Next!, limit: 2);

        await Assert.ThrowsAsync<ArgumentException>(() => messages.DiscardAllAsync(new FailedMessageFilter()));
        var discarded = await messages.DiscardAllAsync(refused);

        Assert.Equal((2, 1, 3), (first.Messages.Count, second.Messages.Count, discarded.Count));
        Assert.Equal(FailedMessageStatus.Retrying, Assert.Single(await FailedAsync()).Status);
    }

    private async Task<FailedMessageCounts> CountsAsync() =>
        (await Bank.Inspector.GetOverviewAsync()).Kinds.Single(kind => kind.Name == nameof(Clerk)).FailedMessages;
}
