using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Readings, lists and watches within transactions.</summary>
public sealed class TransactionReadTests : WorkerTests
{
    public TransactionReadTests() => Now(Get("other/a").AskAsync(new Add(7)));

    [Fact]
    public void A_reading_locks_its_actor_and_sees_the_changes_of_the_transaction()
    {
        var all = Begin(5, async context =>
        {
            var sum = context.Get<Worker>("k/sum");
            var first = await sum.ReadAsync(new GetCount());
            await Gate.Task;
            await sum.AskAsync(new Add(1));
            return $"{first.Answer}{(await sum.ReadAsync(new GetCount())).Answer}";
        });

        OpenGate();

        Assert.Equal(["01", "12", "23", "34", "45"], all.Select(Now));
    }

    [Theory]
    [InlineData("k/0", "waits for this call")]
    [InlineData("other/a", "is not co-located")]
    public void A_reading_that_can_not_lock_its_actor_throws(string name, string why) => Assert.Contains(
        why,
        Thrown<ActorFailedException>(Begin(1, async own => $"{await own.Get<Worker>(name).ReadAsync(new GetCount())}")[0]),
        StringComparison.Ordinal);

    [Fact]
    public void A_reading_fails_after_an_event_of_the_transaction_because_that_has_no_position_yet()
    {
        var publish = Script((_, own) =>
        {
            own.Publish(new Add(1));
            return Task.FromResult("");
        });

        var all = Begin(1, async context =>
        {
            await context.Get<Worker>("k/a").AskAsync(new Work(publish));
            return $"{await context.Get<Worker>("k/a").ReadAsync(new GetCount())}";
        });

        Assert.Contains("no position until the commit", Thrown<ActorFailedException>(all[0]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("list", "a list of actors")]
    [InlineData("watch", "a watch")]
    [InlineData("position", "a watch")]
    public void What_locks_no_actor_throws_in_its_handler_and_its_queries_and_with_either_client(string read, string what)
    {
        async Task<string> ReadAsync(IActorClient actors) => read switch
        {
            "list" => $"{await actors.ListAsync<Worker>().CountAsync()}",
            "watch" => $"{await actors.WatchAsync<Worker, Add>("k/a", after: null, default).FirstAsync()}",
            _ => $"{await actors.GetPositionAsync<Worker>("k/a", after: null, default)}",
        };
        var look = new Look(Script((_, own) => ReadAsync(own.Actors)));

        Task<string>[] all =
        [
            .. Begin(1, context => ReadAsync(context.Actors)),
            .. Begin(1, _ => ReadAsync(Bank.Actors)),
            .. Begin(1, context => context.Get<Worker>("k/a").AskAsync(look)),
        ];

        Assert.All(all, one => Assert.Contains(
            $"runs in a transaction, and {what} can't be a part", Thrown<ActorFailedException>(one), StringComparison.Ordinal));
    }

    [Fact]
    public void A_plain_handler_can_list() =>
        Assert.Equal("1", Now(WorkAsync("k/0", async (_, own) => $"{await own.Actors.ListAsync<Worker>().CountAsync()}")));

    [Fact]
    public void Those_that_only_create_actors_share_a_commit()
    {
        Node.HoldsCommits = true;

        Begin(3, context => Task.FromResult(context.Name));

        Assert.Equal(3, Node.Uncommitted);
    }

    private Task<string>[] Begin(int count, Func<ActorContext, Task<string>> script) =>
    [
        .. Enumerable.Range(0, count).Select(i => Get($"k/{i}").AskAsync(new WorkTogether(Script((_, own) => script(own))))),
    ];
}
