using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Tests.Time;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Mail;

/// <summary>What becomes of a message or a reminder whose handler fails.</summary>
public sealed class RetryTests : ClerkTests
{
    private static readonly RetryPolicy Twice = new() { MaxAttempts = 2 };

    public RetryTests() => Desk.Failing.Add("a");

    [Fact]
    public async Task A_message_is_tried_again_after_pauses_that_double_up_to_a_limit_and_takes_effect_once()
    {
        Use(new RetryPolicy { MaxDelay = TimeSpan.FromSeconds(3) });
        await SendAsync("ann", "bob", "a");
        await AtAsync(0.9, 1, 2.9, 3, 5.9, 6);
        Desk.Failing.Clear();
        await AtAsync(8.9, 9, 1000);

        Assert.Equal(["a 0", "a 1", "a 3", "a 6", "a 9"], Desk.Tried);
        Assert.Equal(["a"], await NotesOfAsync("bob"));
        Assert.Empty(await FailedAsync());
        Assert.Empty(Bank.Lost);
    }

    [Theory]
    [InlineData("delay")]
    [InlineData("date")]
    [InlineData("period")]
    public async Task A_reminder_is_tried_again_and_takes_effect_once(string how)
    {
        await TellAsync("bob", new Schedule(how, "a"));
        await AtAsync(100, 101);
        Assert.Equal("later", Assert.Single(await FailedAsync()).Reminder);
        Desk.Failing.Clear();
        await AtAsync(103, 199);

        Assert.Equal(["a 100", "a 101", "a 103"], Desk.Tried);
        Assert.Equal(["a"], await NotesOfAsync("bob"));
        Assert.Empty(await FailedAsync());
    }

    [Fact]
    public async Task A_periodic_reminder_keeps_its_rhythm_and_each_firing_replaces_one_that_is_parked()
    {
        Use(Twice);
        await TellAsync("bob", new Schedule("period", "a"));
        await AtAsync(100, 101, 150, 200, 250);
        var parked = Assert.Single(await FailedAsync());
        Desk.Failing.Clear();
        await AtAsync(300);

        Assert.Equal((FailedMessageStatus.Parked, 3), (parked.Status, parked.Attempts));
        Assert.Equal(["a 100", "a 101", "a 200", "a 300"], Desk.Tried);
        Assert.Empty(await FailedAsync());
    }

    [Theory]
    [InlineData("delay", false)]
    [InlineData("date", true)]
    [InlineData("period", false)]
    public async Task A_failed_reminder_ends_when_it_is_cancelled_or_replaced(string how, bool isReplaced)
    {
        await TellAsync("bob", new Schedule(how, "a"));
        await AtAsync(100);

        await TellAsync("bob", isReplaced ? new Schedule(how, "b") : new Unschedule());
        await AtAsync(150);

        Assert.Equal(["a 100"], Desk.Tried);
        Assert.Empty(await FailedAsync());
    }

    [Fact]
    public async Task The_attempts_and_the_pause_of_a_message_outlast_a_failover_and_a_restart()
    {
        Use(new RetryPolicy { MaxAttempts = 3 });
        await SendAsync("ann", "bob", "a");
        Node.FailOver();
        await AtAsync(1);
        Bank.Restart(partBytes: 7);
        await AtAsync(2, 3, 1000);

        Assert.Equal(["a 0", "a 1", "a 3"], Desk.Tried);
        Assert.Equal(FailedMessageStatus.Parked, Assert.Single(await FailedAsync()).Status);
    }

    [Fact]
    public async Task However_late_the_next_attempt_comes_it_repeats_only_the_awaited_command_that_failed()
    {
        Use(Twice);
        await TellAsync("ann", new Entrust("bob", ["before", "a", "after"]));
        await AtAsync(0, 1, 100_000);
        Bank.Restart();
        Desk.Failing.Clear();

        await ResendAsync(Assert.Single(await FailedAsync()));

        Assert.Equal(["before 0", "a 0", "a 1", "a 100000", "after 100000"], Desk.Tried);
        Assert.Equal(["before", "a", "after"], await NotesOfAsync("expert"));
    }

    [Fact]
    public async Task An_awaited_command_that_is_interrupted_and_then_fails_early_repeats_none_of_its_own_calls()
    {
        Desk.Failing.Add("after the call");
        await TellAsync("ann", new Escalate());
        var delivery = Bank.DeliverAsync(Outbox[0]);
        Desk.Failing.Add("before the call");
        Node.FailOver();
        await delivery;
        Assert.Single(await FailedAsync());

        await AtAsync(1);

        Assert.Single(Desk.Ids);
        Assert.Equal(["done"], await NotesOfAsync("deputy"));
        Assert.Equal(["asked"], await NotesOfAsync("expert"));
    }

    [Fact]
    public async Task The_call_of_an_attempt_that_timed_out_takes_no_effect_if_it_arrives_after_the_next_attempt()
    {
        await TellAsync("ann", new Entrust("bob", ["asked"]));
        Node.LosesCalls = true;
        var delivery = Bank.DeliverAsync(Outbox[0]);
        Bank.At(30);
        await delivery;
        Node.LosesCalls = false;
        await AtAsync(31);
        Assert.Empty(await FailedAsync());

        await Node.ProposeAsync(Assert.Single(Node.LostCalls));

        Assert.Equal(["asked"], await NotesOfAsync("expert"));
    }

    [Fact]
    public async Task A_handler_that_exceeds_its_time_has_failed()
    {
        await TellAsync("ann", new Entrust("bob", ["hang"]));
        var delivery = Bank.DeliverAsync(Outbox[0]);

        Bank.At(30);
        await delivery;

        var failed = Assert.Single(await FailedAsync());
        Assert.Equal((FailedMessageStatus.Retrying, 1), (failed.Status, failed.Attempts));
        Assert.Contains("(HandlerTimeout)", failed.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_the_policy_Never_a_failure_ends_a_message_of_that_kind_only()
    {
        Use(actors => actors.Add<Clerk>().Add<Alarm>().Retry<Clerk>(RetryPolicy.Never));
        await TellAsync("ann", new Send("bob", ["a", "b"], WantsBack: true));
        await Bank.TellAsync(new Forward("b", "fail"));
        await AtAsync(0, 1000);

        Assert.Equal(["a 0", "b 0", "back a 0"], Desk.Tried);
        Assert.Equal(nameof(Alarm), Assert.Single(await FailedAsync()).Kind);
    }

    [Theory]
    [InlineData("delay")]
    [InlineData("date")]
    public async Task A_reminder_whose_policy_does_not_park_is_logged_after_its_last_attempt(string how)
    {
        Use(Twice with { Parks = false });
        await TellAsync("bob", new Schedule(how, "a"));
        await AtAsync(100, 101, 1000);

        Assert.Equal(["a 100", "a 101"], Desk.Tried);
        Assert.Empty(await FailedAsync());
        Assert.StartsWith("Note: Clerk failed", Assert.Single(Bank.Lost), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_ends_a_message_and_its_sender_gets_it_back_once()
    {
        await TellAsync("ann", new Send("bob", ["refuse", "b"], WantsBack: true));
        await AtAsync(0, 1000);

        Assert.Equal(["refuse 0", "b 0", "back refuse 0"], Desk.Tried);
        Assert.Empty(await FailedAsync());
    }

    [Fact]
    public async Task A_refusal_in_a_later_attempt_ends_the_message_too()
    {
        Desk.Failing.Add("refuse");
        await TellAsync("ann", new Send("bob", ["refuse"], WantsBack: true));
        await AtAsync(0);
        Desk.Failing.Clear();
        await AtAsync(1, 1000);

        Assert.Equal(["refuse 0", "refuse 1", "back refuse 1"], Desk.Tried);
    }

    [Fact]
    public async Task A_parked_message_keeps_its_content_and_its_error_and_holds_up_only_its_senders_later_ones()
    {
        Use(Twice);
        await TellAsync("ann", new Send("bob", ["a", "b"], WantsBack: true));
        await AtAsync(0, 1, 100_000);
        await SendAsync("ann", "bob", "c");
        await SendAsync("ann", "cid", "to another");
        await SendAsync("cid", "bob", "from another");
        await TellAsync("bob", new Note("from a caller"));

        var parked = Assert.Single(await FailedAsync());
        Assert.Equal(
            (FailedMessageStatus.Parked, "Clerk/ann", "HttpRequestException: 503", 2, 2),
            (parked.Status, parked.Sender, parked.Error, parked.Attempts, parked.Behind));
        Assert.Equal("""{"Text":"a"}"""u8, parked.Content.Span);
        Assert.Equal(["from another", "from a caller"], await NotesOfAsync("bob"));
        Assert.Equal(["to another"], await NotesOfAsync("cid"));
        Assert.Empty(await NotesOfAsync("ann"));
    }

    [Theory]
    [InlineData(true, "a b", "")]
    [InlineData(false, "b", "back a")]
    public async Task The_messages_behind_a_parked_one_go_on_when_it_is_resent_or_discarded(bool resends, string bob, string ann)
    {
        Use(Twice);
        await TellAsync("ann", new Send("bob", ["a", "b"], WantsBack: true));
        await AtAsync(0, 1);
        Desk.Failing.Clear();
        var parked = Assert.Single(await FailedAsync());

        Assert.True(await (resends ? ResendAsync(parked) : DiscardAsync(parked)));
        await AtAsync(1);

        Assert.Equal((bob, ann), (string.Join(' ', await NotesOfAsync("bob")), string.Join(' ', await NotesOfAsync("ann"))));
        Assert.False(await DiscardAsync(parked));
    }

    [Fact]
    public async Task An_attempt_that_is_under_way_when_its_message_is_discarded_takes_no_effect()
    {
        await SendAsync("ann", "bob", "a", "b");
        var failed = Assert.Single(await FailedAsync());
        Desk.Failing.Clear();
        Node.HoldsHandlers = true;
        await AtAsync(1);

        Assert.True(await DiscardAsync(failed));
        Node.HoldsHandlers = false;
        Node.RunHandler();
        await AtAsync(2);

        Assert.Equal(["b"], await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task Deleting_an_actor_ends_its_failed_reminders_and_leaves_its_messages_to_a_new_one()
    {
        await TellAsync("bob", new Note("old"));
        await TellAsync("bob", new Schedule("date", "a"));
        await AtAsync(100);
        await SendAsync("ann", "bob", "a", "b");

        await TellAsync("bob", new Note("delete"));
        Desk.Failing.Clear();
        await AtAsync(101, 1000);

        Assert.Equal(["a", "b"], await NotesOfAsync("bob"));
        Assert.Empty(await FailedAsync());
    }

    [Fact]
    public async Task The_messages_behind_one_that_deletes_its_actor_find_a_new_one()
    {
        await SendAsync("ann", "bob", "a", "delete", "b");
        Desk.Failing.Clear();
        await AtAsync(1);

        Assert.Equal(["b"], await NotesOfAsync("bob"));
    }

    [Theory]
    [InlineData(0, 1, 1, "MaxAttempts is 0")]
    [InlineData(1, 0, 1, "FirstDelay is")]
    [InlineData(1, 2, 1, "MaxDelay is")]
    [InlineData(1, 1, 86_401, "MaxDelay is")]
    public void A_policy_out_of_range_is_refused(int attempts, int first, int max, string sentence)
    {
        var policy = new RetryPolicy
        {
            MaxAttempts = attempts,
            FirstDelay = TimeSpan.FromSeconds(first),
            MaxDelay = TimeSpan.FromSeconds(max),
        };

        var refusal = Assert.Throws<ActorDefinitionException>(() => Use(policy));

        Assert.StartsWith(sentence, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_policy_needs_its_class() => Assert.Equal(
        "Call Add<Clerk>() before Retry<Clerk>(…).",
        Assert.Throws<ActorDefinitionException>(() => new ReplicatedActorsOptions().Retry<Clerk>(Twice)).Message);
}
