using System.Text;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>An operator lists, resends and discards failed messages through the library.</summary>
public sealed class FailedMessagesTests : IDisposable
{
    private static readonly FailedMessageFilter Parked = new() { Status = FailedMessageStatus.Parked };

    private readonly Bank _bank = new(
        actors => actors.Add<Printer>().Retry<Printer>(new RetryPolicy { MaxAttempts = 1 }), decides: true);

    private FailedMessages Messages => _bank.Inspector.Messages;

    public void Dispose() => _bank.Dispose();

    [Fact]
    public async Task A_parked_message_is_listed_with_its_content_its_error_and_those_behind_it()
    {
        await SendAsync("desk", "hall", "one", "two", "three");

        var parked = Assert.Single((await Messages.ListAsync()).Messages);

        Assert.Equal(
            ("Printer", "hall", "Print", FailedMessageStatus.Parked, "Printer/desk", 1, 2),
            (parked.Kind, parked.Name, parked.Message, parked.Status, parked.Sender, parked.Attempts, parked.Behind));
        Assert.Equal("{\"Text\":\"one\"}", Encoding.UTF8.GetString(parked.Content.Span));
        Assert.Contains("No paper.", parked.Error, StringComparison.Ordinal);
        Assert.Equal(3, (await _bank.Inspector.FindAsync("Printer", "hall")).InboxMessages);
        Assert.Equal(new FailedMessageCounts(0, 0, 1, 2), (await _bank.Inspector.GetOverviewAsync()).Kinds[1].FailedMessages);
    }

    [Theory]
    [InlineData(false, "one two", "")]
    [InlineData(true, "two", "one")]
    public async Task After_an_order_the_messages_behind_go_on(bool discards, string printed, string returned)
    {
        await SendAsync("desk", "hall", "one", "two");
        var id = (await Messages.ListAsync()).Messages[0].Id;
        await Of("hall").TellAsync(new Refill());
        Task<bool> OrderAsync() =>
            discards ? Messages.DiscardAsync("Printer", "hall", id) : Messages.ResendAsync("Printer", "hall", id);

        Assert.True(await OrderAsync());
        await _bank.DeliverAsync();

        Assert.False(await OrderAsync());
        Assert.Equal(printed, await Of("hall").AskAsync(new GetText()));
        Assert.Equal(returned, await Of("desk").AskAsync(new GetText()));
    }

    [Fact]
    public async Task A_message_that_has_not_failed_is_not_discarded_although_it_is_next()
    {
        await SendAsync("desk", "hall", "one", "two");
        var first = (await Messages.ListAsync()).Messages[0].Id;
        var second = _bank.Node.Log.Select(entry => Entries.ParseCommand(entry.Command)?.Decision).OfType<Decision>()
            .SelectMany(decision => decision.Changes).Select(change => change.Inbox?.Kept).OfType<InboxMessage>().Last().Id;
        _bank.Node.HoldsHandlers = true;

        Assert.True(await Messages.DiscardAsync("Printer", "hall", first));
        Assert.False(await Messages.DiscardAsync("Printer", "hall", new Guid(second.Span, bigEndian: true)));
        Assert.Equal(1, (await _bank.Inspector.FindAsync("Printer", "hall")).InboxMessages);
    }

    [Fact]
    public async Task Pages_and_filters_miss_and_repeat_nothing()
    {
        foreach (var (from, to) in new[] { ("x", "a"), ("y", "a"), ("x", "ab") }) await SendAsync(from, to, "one");
        async Task<string> ListAsync(FailedMessageFilter filter)
        {
            var found = new List<FailedMessage>();
            for (var page = new FailedMessagePage([], ""); page.Next is { } after; found.AddRange(page.Messages))
                page = await Messages.ListAsync(filter, after, limit: 1);
            return string.Join(", ", found.Select(message => $"{message.Name} {message.Sender}"));
        }

        Assert.Equal("a Printer/x, a Printer/y, ab Printer/x", await ListAsync(Parked));
        Assert.Equal("a Printer/x, a Printer/y", await ListAsync(new() { Kind = "Printer", Name = "a" }));
        Assert.Equal("", await ListAsync(new() { Kind = "Account" }));
        Assert.Equal("", await ListAsync(new() { Status = FailedMessageStatus.Waiting }));
    }

    [Fact]
    public async Task All_pages_are_resent_once_although_the_messages_fail_again()
    {
        for (var i = 0; i < 130; i++) await SendAsync("desk", $"p{i}", "one");
        _bank.Failures.Clear();

        var first = await Messages.ResendAllAsync(Parked, limit: 20);
        var rest = await Messages.ResendAllAsync(Parked, first.Next!);

        Assert.Equal((20, 110, null), (first.Count, rest.Count, rest.Next));
        Assert.Equal(130, _bank.Failures.Count);
        Assert.Equal(130, _bank.Failures.Distinct().Count());
    }

    [Fact]
    public async Task Discarding_all_spares_other_actors_and_the_messages_behind()
    {
        await SendAsync("desk", "hall", "one", "two");
        await SendAsync("desk", "attic", "three");

        var done = await Messages.DiscardAllAsync(Parked with { Kind = "Printer", Name = "hall" });

        Assert.Equal(new ResolvedMessages(1, null), done);
        Assert.Equal(
            ["{\"Text\":\"three\"}", "{\"Text\":\"two\"}"],
            (await Messages.ListAsync()).Messages.Select(message => Encoding.UTF8.GetString(message.Content.Span)));
    }

    [Fact]
    public async Task A_wrong_filter_is_refused_and_changes_nothing()
    {
        await SendAsync("desk", "hall", "one");
        var id = (await Messages.ListAsync()).Messages[0].Id;

        var kind = await Assert.ThrowsAsync<ActorDefinitionException>(() => Messages.ListAsync(new() { Kind = "printer" }));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => Messages.DiscardAsync("printer", "hall", id));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => Messages.DiscardAllAsync(new() { Kind = "" }));
        await Assert.ThrowsAsync<ArgumentException>(() => Messages.DiscardAllAsync(new() { Status = 0 }));
        await Assert.ThrowsAsync<ArgumentException>(() => Messages.DiscardAllAsync(new() { Name = "hall" }));
        await Assert.ThrowsAsync<ArgumentException>(() => Messages.DiscardAllAsync(Parked, after: "hall"));

        Assert.Equal("There are no actors of the kind printer. There are Account, Printer.", kind.Message);
        Assert.Single((await Messages.ListAsync()).Messages);
    }

    [Fact]
    public async Task A_refused_order_is_not_taken_for_a_missing_message()
    {
        await SendAsync("desk", "hall", "one");
        var ofTwoGroups = new FailedMessages(Catalog(groups: 2), Routers.Of([_bank, _bank]));

        var refused = await Assert.ThrowsAsync<RequestRefusedException>(
            () => ofTwoGroups.ResendAsync("Printer", "hall", Guid.Empty));

        Assert.Equal(GroupCount.Refusal(1, 2), refused.Message);
    }

    [Fact]
    public async Task A_build_without_the_kind_says_so_if_its_order_goes_to_the_wrong_group()
    {
        var id = new Guid("00000000-0000-0000-0000-000000000007");
        var message = new InboxMessage { Id = ActorKey.Bytes(id), Lane = "a", Status = InboxStatus.Waiting };
        var group = new Group(query => query.Inboxes is null
            ? new GroupOverview { Inboxes = { new InboxCounts { Kind = "Fax", Waiting = 1 } } }
            : new InboxPage { Messages = { new FailedInGroup { Key = "Fax/hall", Message = message } } });
        var messages = new FailedMessages(Catalog(groups: 2), Routers.Of([group, group]));

        var refused = await Assert.ThrowsAsync<RequestRefusedException>(() => messages.DiscardAsync("Fax", "hall", id));

        Assert.StartsWith("This build has no Fax", refused.Message, StringComparison.Ordinal);
        Assert.False(await messages.DiscardAsync("Fax", "hall", Guid.Empty));
    }

    [Fact]
    public async Task The_messages_of_one_actor_need_only_its_group()
    {
        var catalog = Catalog(groups: 2);
        var own = catalog.GroupOf("Printer", "hall");
        Group GroupOf(int number) => new(_ => number == own ? new InboxPage() : throw new OverloadedException("Not now."));
        var messages = new FailedMessages(catalog, Routers.Of([GroupOf(0), GroupOf(1)]));

        Assert.Empty((await messages.ListAsync(new() { Kind = "Printer", Name = "hall" })).Messages);
        await Assert.ThrowsAsync<OverloadedException>(() => messages.ListAsync(new() { Kind = "Printer" }));
    }

    [Fact]
    public async Task The_refusal_of_a_group_with_inboxes_is_no_empty_list()
    {
        var group = new Group(_ => throw new RequestRefusedException("The query is of a newer version."));

        await Assert.ThrowsAsync<RequestRefusedException>(
            () => new FailedMessages(Catalog(groups: 1), Routers.Of([group])).ListAsync());
    }

    private static ActorCatalog Catalog(int groups) => new ReplicatedActorsOptions { Groups = groups }.Add<Printer>().ToCatalog();

    private ActorHandle<Printer> Of(string name) => _bank.Actors.Get<Printer>(name);

    private async Task SendAsync(string from, string to, params string[] texts)
    {
        foreach (var text in texts) await Of(from).TellAsync(new Pass(to, text));
        await _bank.DeliverAsync();
    }

    public sealed record Pass(string To, string Text) : ICommand;

    public sealed record Print(string Text) : ICommand;

    public sealed record Note(string Text) : ICommand;

    public sealed record Refill : ICommand;

    public sealed record GetText : IQuery<string>;

    public sealed record PrinterState(bool HasPaper = false, string Text = "");

    public sealed class Printer : ReplicatedActor<PrinterState>
    {
        public void Handle(Pass pass, ActorContext context) =>
            context.Tell<Printer>(pass.To, new Print(pass.Text), ifRefused: new Note(pass.Text));

        public void Handle(Print print) => Handle(State.HasPaper ? new Note(print.Text) : throw new IOException("No paper."));

        public void Handle(Note note) => State = State with { Text = $"{State.Text} {note.Text}".Trim() };

        public void Handle(Refill refill) => State = State with { HasPaper = true };

        public string Handle(GetText query) => State.Text;
    }

    /// <summary>A group that answers queries as the test says, and finds no message of an order.</summary>
    private sealed class Group(Func<ActorQuery, IMessage> answer) : IRaftClient
    {
        public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
            Task.FromResult(new Answered<ReadOnlyMemory<byte>>(default, answer(Entries.ParseQuery(query)!).ToByteArray()));

        public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
            ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
            Task.FromResult(new Applied<ReadOnlyMemory<byte>>(default, default, Outcomes.Done(default).ToByteArray()));

        public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
            ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
            ProposeAsync(command, cancellationToken);

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
