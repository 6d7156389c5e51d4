using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Readings and lists within transactions that run at the same time.</summary>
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
    [InlineData("k/0", "0")]
    [InlineData("other/a", "7")]
    public void A_reading_of_its_own_actor_or_of_another_key_sees_what_is_committed(string name, string count) => Assert.Equal(
        count,
        Now(Begin(1, async context => $"{(await context.Get<Worker>(name).ReadAsync(new GetCount())).Answer}")[0]));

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

    [Fact]
    public void A_reading_of_a_waiting_caller_that_the_transaction_has_changed_is_refused_as_a_cycle()
    {
        var readBack = Script(async (_, own) => $"{await own.Get<Worker>("k/a").ReadAsync(new GetCount())}");
        var passOn = Script((_, own) => own.Get<Worker>("k/b").AskAsync(new Work(readBack)));

        var all = Begin(1, async context =>
        {
            await context.Get<Worker>("k/a").AskAsync(new Add(1));
            return await context.Get<Worker>("k/a").AskAsync(new Work(passOn));
        });

        Assert.Contains("would wait for each other", Thrown<ActorRefusedException>(all[0]), StringComparison.Ordinal);
    }

    [Fact]
    public void Those_that_list_actors_take_turns()
    {
        var all = Begin(6, async context =>
        {
            var count = await CountAsync(context);
            await Gate.Task;
            if (count < 3) await context.Get<Worker>($"k/open/{context.Name}").AskAsync(new Add(1));
            return $"{count}";
        });

        OpenGate();

        Assert.Equal("012333", string.Concat(all.Select(Now)));
    }

    [Fact]
    public void One_gives_way_if_its_list_waits_for_another_that_needs_its_actor()
    {
        var all = Begin(2, async context =>
        {
            var count = await CountAsync(context);
            await Gate.Task;
            if (context.Name == "k/0") await context.Get<Worker>("k/1").AskAsync(new Add(1));
            return $"{count}";
        });

        OpenGate();

        Assert.Equal(("00", 1), (string.Concat(all.Select(Now)), CountOf("k/1")));
    }

    [Theory]
    [InlineData("k/open/a", "k/open/a", false)]
    [InlineData("k/opener", "k/open/a", false)]
    [InlineData("k/open/a", "k/open/a", true)]
    [InlineData("k/opener", "k/open/a", true)]
    public void One_that_creates_or_deletes_an_actor_comes_after_one_that_has_listed(string root, string changed, bool deletes)
    {
        Now(Get("k/opener").AskAsync(new Add(1)));
        Now(Get("k/total").AskAsync(new Add(deletes ? 1 : 0)));
        if (deletes) Now(Get(changed).AskAsync(new Add(1)));
        var hasListed = new TaskCompletionSource();
        var change = Change(root, changed, deletes, hasListed.Task);
        var audit = Begin(1, AuditAsync)[0];

        hasListed.SetResult();
        Node.Run();
        OpenGate();

        Now(change);
        Assert.Equal((deletes ? "1 of 1" : "0 of 0", deletes ? 0 : 1), (Now(audit), CountOf("k/total")));
        Assert.Equal(deletes ? "0 of 0" : "1 of 1", Now(Begin(1, AuditAsync)[0]));
    }

    [Fact]
    public void A_list_waits_for_the_commit_of_one_that_has_created_an_actor()
    {
        OpenGate();
        Node.HoldsCommits = true;
        var change = Change("k/open/a", "k/open/a", deletes: false, Task.CompletedTask);
        var audit = Begin(1, AuditAsync)[0];

        Node.HoldsCommits = false;
        Node.Commit();

        Now(change);
        Assert.Equal("1 of 1", Now(audit));
    }

    [Fact]
    public void A_list_that_has_the_lock_of_its_key_and_waits_for_a_slow_commit_is_not_taken_for_a_cycle()
    {
        var mayList = new TaskCompletionSource();
        var all = Begin(2, async context =>
        {
            if (context.Name == "k/1") await mayList.Task;
            return await AuditAsync(context);
        });
        OpenGate();
        Node.HoldsCommits = true;
        var change = Change("k/open/a", "k/open/a", deletes: false, Task.CompletedTask);

        mayList.SetResult();
        for (var i = 0; i < 10; i++) Pass(TimeSpan.FromMilliseconds(100));
        Node.HoldsCommits = false;
        Node.Commit();

        Now(change);
        Assert.Equal(["0 of 0", "1 of 1"], all.Select(Now));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Those_that_read_the_events_of_an_actor_take_turns(bool watches)
    {
        var publish = new Work(Script((_, own) =>
        {
            own.Publish(new Add(1));
            return Task.FromResult("");
        }));
        var start = Now(Get("k/a").ReadAsync(new GetCount())).Position;
        Now(Get("k/a").AskAsync(publish));
        var haveRead = 0;

        var all = Begin(3, async context =>
        {
            if (watches) await context.Actors.WatchAsync<Worker, Add>("k/a", start, default).FirstAsync();
            else await context.Actors.GetPositionAsync<Worker>("k/a", after: null, default);
            haveRead++;
            await Gate.Task;
            return await context.Get<Worker>("k/a").AskAsync(publish);
        });

        Assert.Equal(1, haveRead);
        OpenGate();
        Assert.Equal(["", "", ""], all.Select(Now));
    }

    [Fact]
    public void One_that_begins_while_another_has_listed_runs_only_once()
    {
        var runs = 0;
        var all = Begin(2, context => context.Name == "k/0" ? AuditAsync(context) : Task.FromResult($"{++runs}"));
        Assert.Equal(0, runs);

        OpenGate();

        Assert.Equal(["0 of 0", "1"], all.Select(Now));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("other/a")]
    public void Those_whose_unlocked_reading_asks_further_actors_take_turns(string? through)
    {
        var look = Script(async (_, own) => $"{await own.Get<Worker>("k/sum").AskAsync(new GetCount())}");
        var all = Begin(4, async context =>
        {
            var sum = await context.Get<Worker>(through ?? context.Name).ReadAsync(new Look(look));
            await Gate.Task;
            await context.Get<Worker>("k/sum").AskAsync(new Add(1));
            return sum.Answer;
        });

        OpenGate();

        Assert.Equal("0123", string.Concat(all.Select(Now)));
    }

    [Theory]
    [InlineData("k/a")]
    [InlineData("k/z")]
    public void One_that_has_listed_gives_way_to_a_command_that_awaits_another_transaction(string waiter)
    {
        var command = WorkAsync(waiter, async (_, context) =>
        {
            await Gate.Task;
            return await context.Get<Worker>("k/t").AskAsync(new WorkTogether(Script((_, _) => Task.FromResult("done"))));
        });
        var reader = Begin(1, async context =>
            $"{await CountAsync(context)} {await context.Get<Worker>(waiter).AskAsync(new Add(1))}")[0];

        OpenGate();
        for (var i = 0; i < 10; i++) Pass(TimeSpan.FromMilliseconds(100));

        Assert.Equal(("done", "0 1"), (Now(command), Now(reader)));
    }

    [Fact]
    public void One_does_not_starve_while_the_commands_of_its_actors_keep_awaiting_others_that_list()
    {
        var list = new WorkTogether(Script(async (_, context) => $"{await CountAsync(context)}"));
        Node.HoldsCommits = true;
        Task[] load = [.. Enumerable.Range(0, 400).Select(i =>
            WorkAsync($"k/cart{i % 4}", (_, context) => context.Get<Worker>($"{context.Name}/order").AskAsync(list)))];

        var both = Begin(1, async context =>
        {
            await context.Get<Worker>("k/cart0").AskAsync(new Add(1));
            return $"{await context.Get<Worker>("k/cart1").AskAsync(new Add(1))}";
        })[0];
        for (var i = 0; i < 100; i++)
        {
            Node.Commit();
            Pass(TimeSpan.FromMilliseconds(20));
        }

        Assert.Equal("1", Now(both));
        Assert.False(load[^1].IsCompleted);
    }

    [Fact]
    public void One_that_calls_what_it_has_listed_does_not_starve_while_new_actors_keep_awaiting_transactions()
    {
        var place = new WorkTogether(Script((_, _) => Task.FromResult("")));
        var (checkouts, carts) = (new List<Task<string>>(), 0);
        void Buy()
        {
            _ = Get($"k/open/{carts + 10:000}").AskAsync(new Add(1));
            checkouts.Add(WorkAsync($"k/open/{carts++:000}", async (_, context) =>
            {
                await context.Get<Worker>("other/a").AskAsync(new Add(1));
                context.Delete();
                return await context.Get<Worker>($"k/order/{context.Name}").AskAsync(place);
            }));
            Node.Commit();
            Pass(TimeSpan.FromMilliseconds(20));
        }

        Node.HoldsCommits = true;
        while (carts < 20) Buy();
        var discount = Begin(1, async context =>
        {
            await foreach (var cart in context.Actors.ListAsync<Worker>("k/open/"))
                await context.Get<Worker>(cart).AskAsync(new Add(1));
            return "done";
        })[0];
        while (carts < 220) Buy();

        Assert.Equal("done", Now(discount));
        Assert.All(checkouts[..30], checkout => Assert.True(checkout.IsCompletedSuccessfully));
    }

    [Fact]
    public void Those_that_wait_to_list_do_not_each_give_way_to_the_next_command_of_a_busy_actor()
    {
        var place = new WorkTogether(Script((_, _) => Task.FromResult("")));
        Node.HoldsCommits = true;
        for (var i = 0; i < 200; i++) _ = WorkAsync("k/cart", (_, context) => context.Get<Worker>("k/order").AskAsync(place));
        var runs = 0;

        var all = Begin(10, async context =>
        {
            await CountAsync(context);
            runs++;
            return $"{await context.Get<Worker>("k/cart").AskAsync(new Add(1))}";
        });
        for (var i = 0; i < 300; i++)
        {
            Node.Commit();
            Pass(TimeSpan.FromMilliseconds(10));
        }

        Assert.All(all, one => Assert.True(one.IsCompletedSuccessfully));
        Assert.InRange(runs, 10, 12);
    }

    [Fact]
    public void A_repeated_message_for_one_is_answered_while_another_has_listed()
    {
        var work = new WorkTogether(Script((state, _) => Task.FromResult($"{++state.Count}")));
        var message = Bank.Catalog.CallOf(Bank.Catalog.KindOf(typeof(Worker)), "k/a", work, key: null);
        (message.Source, message.Effect) = ("1@other", ActorKey.Bytes(Guid.AllBitsSet));
        var bytes = new ActorCommand { Groups = 1, Version = 1, Call = message }.ToByteArray();
        Now(Node.ProposeAsync(bytes));
        Begin(1, AuditAsync);

        Now(Node.ProposeAsync(bytes));

        Assert.Equal(1, CountOf("k/a"));
    }

    [Fact]
    public void Those_that_only_create_actors_share_a_commit()
    {
        Node.HoldsCommits = true;

        Begin(3, context => Task.FromResult(context.Name));

        Assert.Equal(3, Node.Uncommitted);
    }

    [Fact]
    public void A_token_ends_the_wait_for_the_turn_to_list_and_fails_the_transaction()
    {
        using var stop = new CancellationTokenSource();
        var hasListed = new TaskCompletionSource();
        var second = Get("k/second").AskAsync(new WorkTogether(Script(async (_, context) =>
        {
            await hasListed.Task;
            return $"{await Record.ExceptionAsync(() => CountAsync(context, stop.Token))}";
        })));
        Begin(1, AuditAsync);
        hasListed.SetResult();
        Node.Run();

        stop.Cancel();
        Node.Run();

        Assert.Contains("stopped waiting for its turn", Thrown<ActorFailedException>(second), StringComparison.Ordinal);
    }

    private static async Task<int> CountAsync(ActorContext context, CancellationToken stop = default)
    {
        var count = 0;
        await foreach (var _ in context.Actors.ListAsync<Worker>("k/open/", cancellationToken: stop)) count++;
        return count;
    }

    private async Task<string> AuditAsync(ActorContext context)
    {
        var count = await CountAsync(context);
        await Gate.Task;
        return $"{count} of {await context.Get<Worker>("k/total").AskAsync(new GetCount())}";
    }

    /// <summary>Creates or deletes an actor, and keeps their total, in a transaction that lists nothing.</summary>
    private Task<string> Change(string root, string changed, bool deletes, Task begin)
    {
        var own = Script((_, context) =>
        {
            if (deletes) context.Delete();
            return Task.FromResult("");
        });
        return Get(root).AskAsync(new WorkTogether(Script(async (_, context) =>
        {
            await begin;
            await context.Get<Worker>("k/total").AskAsync(new Add(deletes ? -1 : 1));
            if (root != changed) return await context.Get<Worker>(changed).AskAsync(new Work(own));
            if (deletes) context.Delete();
            return "";
        })));
    }

    private Task<string>[] Begin(int count, Func<ActorContext, Task<string>> script) =>
    [
        .. Enumerable.Range(0, count).Select(i => Get($"k/{i}").AskAsync(new WorkTogether(Script((_, own) => script(own))))),
    ];
}
