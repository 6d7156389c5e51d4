using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A run that differs, or ends half done with nobody to tell, is parked for the operator.</summary>
public sealed class ParkingTests : WorkerTests
{
    private int _runs;
    private int _price = 10;

    [Fact]
    public void A_call_with_other_arguments_is_never_sent_and_the_entry_and_the_caller_get_both_versions()
    {
        var call = Get("ann").AskAsync(Buy());
        _price = 12;

        Node.FailOver();
        OpenGate();
        Pass(TimeSpan.FromSeconds(31));
        Pass(TimeSpan.FromSeconds(31));

        var parked = Assert.Single(Failed());
        Assert.Contains(
            """it sends Add {"Count":12} to Worker/shop where its earlier run sent Add {"Count":10} to Worker/shop""",
            parked.Error);
        Assert.Contains("Context.Once", parked.Error);
        Assert.Equal(["""Add {"Count":10} to Worker/shop: sent, and may be in effect"""], parked.Steps);
        Assert.EndsWith(parked.Error, Thrown<ActorFailedException>(call));
        Assert.Equal((FailedMessageStatus.Parked, 10, 0), (parked.Status, CountOf("shop"), CountOf("stock")));
        Assert.Equal(1, Now(Get("ann").AskAsync(new Add(1))));
    }

    [Fact]
    public void A_run_that_leaves_a_command_out_commits_nothing()
    {
        Send(async (state, context) =>
        {
            state.Count++;
            if (++_runs > 1) return "";
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            throw new IOException();
        });

        Pass(TimeSpan.FromMinutes(1));

        var parked = Assert.Single(Failed());
        Assert.Contains("it has ended where its earlier run sent Add", parked.Error);
        Assert.Equal((FailedMessageStatus.Parked, 0, 2), (parked.Status, CountOf("ann"), _runs));
    }

    [Fact]
    public void A_parked_command_that_is_resent_goes_on_where_it_stopped()
    {
        ParkBuy();
        _price = 10;

        Assert.True(Now(Bank.Inspector.Messages.ResendAsync("Worker", "ann", Failed()[0].Id)));

        Assert.Equal((1, 10, 1), (CountOf("ann"), CountOf("shop"), CountOf("stock")));
        Assert.Empty(Failed());
    }

    [Fact]
    public void A_callee_that_has_failed_half_done_is_listed_with_its_caller_and_goes_on_when_that_is_resent()
    {
        var inner = new Work(Script(async (_, context) =>
        {
            await context.Get<Worker>("payer").AskAsync(new Add(10));
            await Gate.Task;
            return _runs++ == 0 ? throw new IOException() : $"{await context.Get<Worker>("payee").AskAsync(new Add(10))}";
        }));
        var call = Get("ann").AskAsync(new Work(Script((_, context) => context.Get<Worker>("bob").AskAsync(inner))));
        Bank.Obstacle = () => new RaftUnavailableException("The caller is cut off.");
        OpenGate();
        Bank.Obstacle = null;
        var parked = Assert.Single(Failed());
        Assert.Contains("an operator may finish it", Thrown<OutcomeUnknownException>(call));
        Assert.Equal("""  Add {"Count":10} to Worker/payer: done""", parked.Steps[1]);

        Now(Bank.Inspector.Messages.ResendAsync("Worker", "ann", parked.Id));

        Assert.Equal((10, 10), (CountOf("payer"), CountOf("payee")));
        Assert.Empty(Failed());
    }

    [Fact]
    public void A_callee_that_has_failed_half_done_is_parked_if_its_caller_goes_on()
    {
        var inner = new Work(Script(async (_, context) =>
        {
            await context.Get<Worker>("payer").AskAsync(new Add(10));
            return _runs++ == 0 ? throw new IOException() : $"{await context.Get<Worker>("payee").AskAsync(new Add(10))}";
        }));

        Now(WorkAsync("ann", async (_, context) => $"{await Task.WhenAny(context.Get<Worker>("bob").AskAsync(inner))}"));
        var parked = Assert.Single(Failed());
        Now(Bank.Inspector.Messages.ResendAsync("Worker", "bob", parked.Id));

        Assert.Contains("Worker/ann has gone on without it", parked.Error);
        Assert.Equal(["""Add {"Count":10} to Worker/payer: done"""], parked.Steps);
        Assert.Equal((10, 10, 0), (CountOf("payer"), CountOf("payee"), Failed().Count));
    }

    [Fact]
    public async Task A_callee_that_fails_half_done_after_its_caller_was_parked_is_listed_when_that_is_discarded()
    {
        var slow = new TaskCompletionSource();
        var inner = new Work(Script(async (_, context) =>
        {
            await context.Get<Worker>("payer").AskAsync(new Add(10));
            await Gate.Task;
            throw new IOException();
        }));
        _ = WorkAsync("ann", async (_, context) =>
        {
            await slow.Task;
            return await context.Get<Worker>("bob").AskAsync(inner);
        });
        for (var second = 0; second < 35; second++)
        {
            if (second == 20) slow.SetResult();
            if (second == 25) Bank.Obstacle = () => new RaftUnavailableException("The caller is cut off.");
            Pass(TimeSpan.FromSeconds(1));
        }

        Bank.Obstacle = null;
        OpenGate();
        Now(Bank.Inspector.Messages.DiscardAsync("Worker", "ann", Assert.Single(Failed()).Id));
        await Bank.DeliverAsync();

        Assert.Equal("bob", Assert.Single(Failed()).Name);
    }

    [Fact]
    public void A_repeated_key_gets_the_answer_of_a_command_that_the_operator_has_had_finished()
    {
        var work = new Work(Script(async (_, context) =>
        {
            await context.Get<Worker>("payer").AskAsync(new Add(10));
            await Gate.Task;
            return _runs++ == 0 ? throw new IOException() : "paid";
        }));
        Bank.RemembersKeys = true;
        _ = Get("ann").AskAsync(work, new IdempotencyKey("key"));
        Bank.Obstacle = () => new RaftUnavailableException("The caller is cut off.");
        OpenGate();
        Bank.Obstacle = null;

        Now(Bank.Inspector.Messages.ResendAsync("Worker", "ann", Assert.Single(Failed()).Id));

        Assert.Equal(("paid", 10), (Now(Get("ann").AskAsync(work, new IdempotencyKey("key"))), CountOf("payer")));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_callee_that_a_refusal_has_cut_short_is_parked_if_its_caller_undoes(bool isParallel, bool rethrows)
    {
        var split = Split(isParallel);
        _ = WorkAsync("ann", async (_, context) =>
        {
            try
            {
                return await context.Get<Worker>("bob").AskAsync(split);
            }
            catch (ActorRefusedException)
            {
                await context.Get<Worker>("payer").AskAsync(new Add(10));
                if (rethrows) throw;
                return "";
            }
        });
        await Bank.DeliverAsync();

        Assert.Equal(("bob", 10, 8), (Assert.Single(Failed()).Name, CountOf("payer"), CountOf("first")));
    }

    [Fact]
    public void A_callee_that_has_undone_its_work_refuses_for_good()
    {
        var undoing = new Work(Script(async (_, context) =>
        {
            await context.Get<Worker>("first").AskAsync(new Add(8));
            try
            {
                return $"{await context.Get<Worker>("second").AskAsync(new Add(-2))}";
            }
            catch (ActorRefusedException)
            {
                await context.Get<Worker>("first").AskAsync(new Add(-8));
                throw;
            }
        }));

        Now(WorkAsync("ann", async (_, context) => $"{await Task.WhenAny(context.Get<Worker>("bob").AskAsync(undoing))}"));

        Assert.Empty(Failed());
    }

    [Fact]
    public void A_resent_message_finishes_the_callee_that_a_refusal_has_cut_short()
    {
        var split = Split(isParallel: false);
        Send((_, context) => context.Get<Worker>("bob").AskAsync(split));
        var refused = Assert.Single(Failed());
        Now(Get("second").AskAsync(new Add(3)));

        Now(Bank.Inspector.Messages.ResendAsync("Worker", "ann", refused.Id));

        Assert.Equal(FailedMessageStatus.Refused, refused.Status);
        Assert.Equal((8, 1, 0), (CountOf("first"), CountOf("second"), Failed().Count));
    }

    [Fact]
    public async Task A_message_that_a_refusal_has_cut_short_is_listed_and_its_sender_is_told_once()
    {
        var split = Split(isParallel: false);
        Now(WorkAsync("cat", (_, context) =>
        {
            context.Tell<Worker>("ann", split, ifRefused: new Add(1));
            return Task.FromResult("");
        }));
        await Bank.DeliverAsync();
        var (refused, told) = (Assert.Single(Failed()), CountOf("cat"));

        Now(Bank.Inspector.Messages.DiscardAsync("Worker", "ann", refused.Id));
        await Bank.DeliverAsync();

        Assert.Contains("half done", refused.Error);
        Assert.Equal((1, 1), (told, CountOf("cat")));
    }

    [Fact]
    public void A_callee_that_was_refused_keeps_its_Once_for_the_next_attempt()
    {
        var pay = new Work(Script(async (_, context) =>
            $"{await context.Get<Worker>("payer").AskAsync(new Add(await context.Once("price", () => --_runs)))}"));
        Send((_, context) => context.Get<Worker>("bob").AskAsync(pay));
        Now(Get("payer").AskAsync(new Add(3)));

        Now(Bank.Inspector.Messages.ResendAsync("Worker", "ann", Assert.Single(Failed()).Id));

        Assert.Equal((2, -1, 0), (CountOf("payer"), _runs, Failed().Count));
    }

    [Fact]
    public void A_query_keeps_its_answer_once_a_command_has_taken_effect_at_its_second_attempt()
    {
        var withdraw = FailingOnce(state => state.Count -= 100);
        var deposit = FailingOnce(state => state.Count += 100);
        Now(Get("payer").AskAsync(new Add(100)));
        Send(async (_, context) => await context.Get<Worker>("payer").AskAsync(new GetCount()) < 100
            ? ""
            : await context.Get<Worker>("payer").AskAsync(withdraw) + await context.Get<Worker>("payee").AskAsync(deposit));

        Pass(TimeSpan.FromMinutes(1));
        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((0, 100, 0), (CountOf("payer"), CountOf("payee"), Failed().Count));
    }

    [Fact]
    public void A_retry_sends_what_follows_from_a_command_that_has_now_succeeded()
    {
        Work[] withdrawals =
            [FailingOnce(state => state.Count++), new(Script((state, _) => Task.FromResult($"{++state.Count}")))];
        Send(async (_, context) =>
        {
            var hasFailed = false;
            foreach (var (at, withdraw) in withdrawals.Index())
            {
                var withdrawn = await Task.WhenAny(context.Get<Worker>("payer").AskAsync(withdraw));
                if (withdrawn.IsFaulted) hasFailed = true;
                else await context.Get<Worker>($"payee {at}").AskAsync(new Add(1));
            }

            return hasFailed ? throw new IOException() : "";
        });

        Pass(TimeSpan.FromMinutes(1));

        Assert.Equal((2, 1, 1, 0), (CountOf("payer"), CountOf("payee 0"), CountOf("payee 1"), Failed().Count));
    }

    [Fact]
    public void A_retry_that_leaves_out_a_stored_Once_is_parked()
    {
        Send(async (_, context) =>
        {
            await context.Once($"charge {++_runs}", () => 1);
            return _runs == 1 ? throw new IOException() : "";
        });

        Pass(TimeSpan.FromMinutes(1));

        Assert.Contains("""where its earlier run used Context.Once("charge 1").""", Assert.Single(Failed()).Error);
    }

    [Fact]
    public void A_refused_command_on_which_nothing_rests_is_sent_again_when_its_message_is_resent()
    {
        Send(async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new Add(-5))}");
        Now(Get("bob").AskAsync(new Add(8)));

        Now(Bank.Inspector.Messages.ResendAsync("Worker", "ann", Assert.Single(Failed()).Id));

        Assert.Equal((3, 0), (CountOf("bob"), Failed().Count));
    }

    [Fact]
    public async Task Discarding_it_frees_its_record_and_the_answers_of_its_receivers()
    {
        ParkBuy();

        Assert.True(Now(Bank.Inspector.Messages.DiscardAsync("Worker", "ann", Failed()[0].Id)));
        await Bank.DeliverAsync();
        Pass(TimeSpan.FromHours(2));
        Now(Get("ann").AskAsync(new Add(1)));

        Assert.Equal((0, 0), (Bank.Machine.Store.Records.Bytes, Bank.Machine.Store.Calls.Count));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void A_handler_that_throws_half_done_is_parked_unless_its_caller_learns_of_it(bool hasCaller, int parked)
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            await Gate.Task;
            throw new ActorRefusedException("Sold out.");
        });
        if (!hasCaller) Node.ForgetLastCommand();

        Node.FailOver();
        OpenGate();

        Assert.Equal((hasCaller, parked, 1), (call.IsFaulted, Failed().Count, CountOf("bob")));
    }

    [Fact]
    public void The_error_of_a_half_done_command_says_so()
    {
        var call = WorkAsync("ann", async (_, context) =>
        {
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            throw new IOException();
        });

        Assert.EndsWith("The commands that it has awaited stay in effect.", Thrown<ActorFailedException>(call));
    }

    [Fact]
    public void A_refusal_that_ends_a_message_half_done_is_listed_with_its_steps()
    {
        Send(async (_, context) =>
        {
            await context.Get<Worker>("bob").AskAsync(new Add(1));
            return $"{await context.Get<Worker>("dan").AskAsync(new Add(-1))}";
        });

        Assert.Equal(
            ["""Add {"Count":1} to Worker/bob: done""", """Add {"Count":-1} to Worker/dan: refused"""],
            Assert.Single(Failed()).Steps);
    }

    [Fact]
    public void A_record_that_grows_too_large_fails_its_own_handler_before_a_further_command_and_no_other()
    {
        var document = new Work(Script((state, _) => Task.FromResult(new string((char)('a' + (++state.Count % 2)), 300_000))));
        Send(async (_, context) =>
        {
            for (var i = 0; i < 100; i++) await Record.ExceptionAsync(() => context.Get<Worker>("archive").AskAsync(document));
            return "";
        });

        var parked = Assert.Single(Failed());
        Assert.Contains("more than 16 MiB of answers", parked.Error);
        Assert.Equal((HandlerRecord.MaxBytes / 300_000) + 1, CountOf("archive"));
        Now(WorkAsync("eve", async (_, context) => $"{await context.Get<Worker>("bob").AskAsync(new Add(1))}"));
        Assert.Equal(1, CountOf("bob"));
        Now(Bank.Inspector.Messages.DiscardAsync("Worker", "ann", parked.Id));
        Assert.Equal(0, Bank.Machine.Store.Records.Bytes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_retry_is_discarded_only_until_it_awaits_its_first_command(bool hasAwaited)
    {
        Send(async (state, context) =>
        {
            if (_runs++ == 0) throw new IOException();
            if (hasAwaited) await context.Get<Worker>("payer").AskAsync(new Add(10));
            await Gate.Task;
            return $"{state.Count = await context.Get<Worker>("payee").AskAsync(new Add(10))}";
        });
        Pass(TimeSpan.FromSeconds(2));

        var discarded = Bank.Inspector.Messages.DiscardAsync("Worker", "ann", Assert.Single(Failed()).Id);
        OpenGate();

        if (hasAwaited) Assert.Contains("has awaited commands", Thrown<RequestRefusedException>(discarded));
        else Assert.True(Now(discarded));
        Assert.Equal(hasAwaited ? (10, 10, 10) : (0, 0, 0), (CountOf("payer"), CountOf("payee"), CountOf("ann")));
        Assert.Equal((2, 0, 0), (_runs, Failed().Count, Bank.Machine.Store.Records.OpenCount));
    }

    private void ParkBuy()
    {
        _ = Get("ann").AskAsync(Buy());
        Node.ForgetLastCommand();
        _price = 12;
        Node.FailOver();
        OpenGate();
        Pass(TimeSpan.FromSeconds(31));
        Pass(TimeSpan.FromSeconds(31));
    }

    private Work Buy() => new(Script(async (state, context) =>
    {
        await context.Get<Worker>("shop").AskAsync(new Add(_price));
        await Gate.Task;
        await context.Get<Worker>("stock").AskAsync(new Add(1));
        return $"{++state.Count}";
    }));

    /// <summary>Its second receiver refuses, unless the test has given it enough.</summary>
    private Work Split(bool isParallel) => new(Script(async (_, context) =>
    {
        Task Add(string to, int count) => context.Get<Worker>(to).AskAsync(new Add(count));
        await (isParallel ? Task.WhenAll(Add("second", -2), Add("first", 8)) : Add("first", 8));
        if (!isParallel) await Add("second", -2);
        return "";
    }));

    private Work FailingOnce(Action<WorkerState> change)
    {
        var runs = 0;
        return new(Script((state, _) =>
        {
            change(state);
            return runs++ == 0 ? throw new IOException() : Task.FromResult("");
        }));
    }
}
