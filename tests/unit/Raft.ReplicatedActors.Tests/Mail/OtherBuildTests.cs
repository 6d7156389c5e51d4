using Raft.Actors.Clients;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Mail;

/// <summary>Messages and reminders during deploys, rollbacks and upgrades.</summary>
public sealed class OtherBuildTests : ClerkTests
{
    [Fact]
    public async Task A_message_of_an_unknown_type_waits_for_a_build_that_knows_it_whatever_the_policy()
    {
        await TellAsync("ann", new Send("bob", ["a", "b"], WantsBack: true));
        Deploy(actors => actors.Add<ClerkWithoutNotes>().Retry<ClerkWithoutNotes>(RetryPolicy.Never));
        await AtAsync([.. Enumerable.Range(0, 30).Select(hour => 3600.0 * hour)]);
        var waiting = Assert.Single(await FailedAsync());

        Deploy(actors => actors.Add<Clerk>());

        Assert.Equal((FailedMessageStatus.Waiting, 0, 1), (waiting.Status, waiting.Attempts, waiting.Behind));
        Assert.StartsWith("Clerk does not handle ", waiting.Error, StringComparison.Ordinal);
        Assert.Equal(["a", "b"], await NotesOfAsync("bob"));
        Assert.Empty(Outbox);
    }

    [Theory]
    [InlineData("delay", true)]
    [InlineData("delay", false)]
    [InlineData("date", true)]
    [InlineData("date", false)]
    [InlineData("period", true)]
    public async Task A_reminder_waits_for_a_build_that_has_its_handler(string how, bool hasKind)
    {
        await TellAsync("bob", new Schedule(how, "a"));
        Deploy(actors => _ = hasKind ? actors.Add<ClerkWithoutNotes>() : actors);
        await AtAsync(100, 150);

        Deploy(actors => actors.Add<Clerk>());

        Assert.Equal(["a"], await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task A_message_to_a_new_actor_of_an_unknown_kind_stays_with_its_sender()
    {
        await TellAsync("ann", new Send("bob", ["a"]));
        Deploy(_ => { });
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => Bank.DeliverAsync(Outbox[0]));

        Deploy(actors => actors.Add<Clerk>());
        await Bank.DeliverAsync();

        Assert.Equal(["a"], await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task Until_all_members_read_inboxes_what_fails_stays_where_it_is_and_nothing_new_is_written()
    {
        Node.MembersFormat = 0;
        Desk.Failing.UnionWith(["a", "r"]);
        await TellAsync("bob", new Schedule("date", "r"));
        await TellAsync("ann", new Send("bob", ["a", "b"]));
        var (first, second) = (Outbox[0], Outbox[1]);

        var held = await Assert.ThrowsAsync<OutcomeUnknownException>(() => Bank.DeliverAsync(first));
        await Assert.ThrowsAsync<OverloadedException>(() => Bank.DeliverAsync(second with { After = (first.Id, first.Due) }));
        await Assert.ThrowsAsync<RequestRefusedException>(() => Bank.Inspector.Messages.ResendAsync("Clerk", "bob", first.Id));
        Bank.Now = TimeSpan.FromSeconds(100);
        Node.Run();

        Assert.EndsWith("until all members of the group run this release.", held.Message, StringComparison.Ordinal);
        Assert.Equal(["a 0", "r 100"], Desk.Tried);
        Assert.All(Node.Log.Select(entry => ActorCommand.Parser.ParseFrom(entry.Command.Span)), entry =>
        {
            Assert.Equal((0, null, null), (entry.Format, entry.RetryWaiting, entry.Call?.Resolve));
            Assert.All(entry.Decision?.Changes ?? [], change => Assert.Null(change.Inbox));
        });

        Desk.Failing.Clear();
        await AtAsync(101);
        Assert.Equal(["r", "a", "b"], await NotesOfAsync("bob"));
    }

    [Fact]
    public async Task When_the_last_member_reads_inboxes_the_group_keeps_failed_messages()
    {
        Node.MembersFormat = 0;
        Desk.Failing.Add("a");
        await TellAsync("ann", new Send("bob", ["a"]));
        Bank.Restart();
        Assert.Equal(0, Bank.Machine.Format);

        Node.MembersFormat = Formats.Inboxes;
        Bank.Machine.OnReadersChanged();
        await AtAsync(0);
        Bank.Restart();

        Assert.Equal(Formats.Inboxes, Bank.Machine.Format);
        Assert.Equal(FailedMessageStatus.Retrying, Assert.Single(await FailedAsync()).Status);
    }

    [StoredName(nameof(Clerk))]
    public sealed class ClerkWithoutNotes : ReplicatedActor<List<string>>
    {
        public List<string> Handle(GetNotes query) => State;
    }
}
