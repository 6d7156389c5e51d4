using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Stateless;

/// <summary>The objects of a stateless worker, and the calls that wait for them.</summary>
public sealed class PoolTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Office _office = new();

    public interface ITally : IActor
    {
        Task<int> Count();
    }

    [Fact]
    public void Each_key_runs_as_many_calls_at_once_as_its_limit_and_each_object_one() => _office.Simulated().Test(async test =>
    {
        var began = test.UtcNow;

        var numbers = await Task.WhenAll("aaaaaab".Select(key => test.Actors.Get<IClerk>($"{key}").Work(Second)));

        Assert.Equal([1, 2, 1, 2, 1, 2, 3], numbers);
        Assert.Equal(3, (int)(test.UtcNow - began).TotalSeconds);
    });

    [Fact]
    public void A_call_beyond_the_queue_is_refused_as_overloaded() => _office.Simulated().Test(async test =>
    {
        var clerk = test.Actors.Get<IClerk>("a");
        Task[] accepted = [.. Enumerable.Range(0, 2 + KeyPools.MaxWaiting).Select(_ => clerk.Work(Second / 1000))];

        await Assert.ThrowsAsync<OverloadedException>(() => clerk.Work(Second));
        await Task.WhenAll(accepted);
    });

    [Fact]
    public void A_handler_waits_where_others_are_refused() => _office.Simulated().Test(async test =>
    {
        _office.Act = async (context, _) => $"{(await Task.WhenAll(Enumerable.Range(0, 10 + KeyPools.MaxWaiting)
            .Select(_ => context.Get<IClerk>("a").Work(Second / 1000)))).Distinct().Count()} objects";

        Assert.Equal("2 objects", await test.Actors.Get<IPurse>("ann").Act(""));
    });

    [Fact]
    public void An_idle_object_is_disposed_of_after_five_minutes() => _office.Simulated().Test(async test =>
    {
        var clerk = test.Actors.Get<IClerk>("a");
        await Task.WhenAll(clerk.Work(Second), clerk.Work(Second));

        await test.AdvanceAsync(TimeSpan.FromMinutes(4));
        Assert.Equal((2, 0), (await clerk.Work(Second), _office.Disposed));
        await test.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(1, _office.Disposed);
        await test.AdvanceAsync(TimeSpan.FromMinutes(4));
        Assert.Equal((2, 3), (_office.Disposed, await clerk.Work(Second)));
    });

    [Fact]
    public void An_object_that_has_thrown_is_replaced() => _office.Simulated().Test(async test =>
    {
        _office.Job = (_, what, _) => throw new ActorRefusedException(what);
        var clerk = test.Actors.Get<IClerk>("a");

        await Assert.ThrowsAsync<ActorRefusedException>(() => clerk.Run("No."));

        Assert.Equal((2, 1), (await clerk.Work(Second), _office.Disposed));
    });

    [Theory]
    [InlineData(true, "read", true)]
    [InlineData(true, "", false)]
    [InlineData(false, "read", false)]
    public void An_object_that_has_called_an_actor_in_a_transaction_is_replaced(bool isTransaction, string how, bool expected) =>
        _office.Simulated().Test(async test =>
        {
            _office.Job = async (own, what, _) => what == "read" ? $"{await own.Actors.Get<IPurse>("bob").Read()}" : what;
            var ann = test.Actors.Get<IPurse>("ann");

            await (isTransaction ? ann.ConsultTogether(how) : ann.Consult(how));
            await test.SettleAsync();

            Assert.Equal(expected, _office.Disposed > 0);
        });

    [Fact]
    public void An_object_has_no_actors_between_its_calls() => _office.Simulated().Test(async test =>
    {
        Clerk? kept = null;
        _office.Job = (own, _, _) => Task.FromResult((kept = own).Name);

        await test.Actors.Get<IClerk>("a").Run("");

        Assert.Contains("only during a call", Assert.Throws<InvalidOperationException>(() => kept!.Actors).Message);
    });

    [Fact]
    public void The_key_that_was_used_longest_ago_makes_room() => _office.Simulated().Test(async test =>
    {
        for (var key = 0; key <= KeyPools.MaxIdleKeys; key++) await test.Actors.Get<IClerk>($"{key}").Run("");
        await test.SettleAsync();

        Assert.Equal(1, _office.Disposed);
        Assert.Equal(2, await test.Actors.Get<IClerk>("1").Work(Second));
    });

    [Fact]
    public void The_busy_keys_are_limited() => _office.Simulated().Test(async test =>
    {
        var gate = new TaskCompletionSource<string>();
        _office.Job = (_, _, _) => gate.Task;
        Task[] busy = [.. Enumerable.Range(0, KeyPools.MaxBusyKeys).Select(key => test.Actors.Get<IClerk>($"{key}").Run(""))];

        await Assert.ThrowsAsync<OverloadedException>(() => test.Actors.Get<IClerk>("further").Run(""));
        Assert.DoesNotContain(busy, call => call.IsCompleted);
    });

    [Fact]
    public void A_callers_token_stops_its_wait_and_only_a_call_that_has_not_begun() => _office.Simulated().Test(async test =>
    {
        var (clerk, done) = (test.Actors.Get<IClerk>("a"), new List<string>());
        _office.Job = async (own, what, token) =>
        {
            await own.Pause(Second, token);
            done.Add(what);
            return what;
        };
        using var stop = new CancellationTokenSource();
        Task[] calls = [clerk.Run("first", stop.Token), clerk.Run("second", stop.Token), clerk.Run("waiting", stop.Token)];

        Cancel(stop);

        Assert.All(calls, call => Assert.True(call.IsCanceled));
        await clerk.Run("later");
        Assert.Equal(["first", "second", "later"], done);

        // CancelAsync would use the thread pool.
        static void Cancel(CancellationTokenSource source) => source.Cancel();
    });

    [Fact]
    public void At_the_time_limit_the_call_fails_and_its_object_is_replaced() => _office.Simulated().Test(async test =>
    {
        var (clerk, began, seen) = (test.Actors.Get<IClerk>("a"), test.UtcNow, new List<string>());
        _office.Job = async (own, _, token) =>
        {
            await own.Pause(TimeSpan.FromMinutes(1), CancellationToken.None);
            var late = await Record.ExceptionAsync(() => own.Actors.Get<IPurse>("ann").Add(1));
            seen.Add($"{token.IsCancellationRequested} {late?.GetType().Name}");
            return "late";
        };
        var (first, second, waiting) = (clerk.Run(""), clerk.Run(""), clerk.Work(Second));

        var thrown = await Assert.ThrowsAsync<ActorFailedException>(() => Task.WhenAll(first, second));

        Assert.StartsWith("Clerk did not handle Run within 30 s", thrown.Message, StringComparison.Ordinal);
        Assert.InRange((test.UtcNow - began).TotalSeconds, 30, 34);
        Assert.Equal((3, 0), (await waiting, _office.Disposed));
        await test.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(["True OperationCanceledException", "True OperationCanceledException"], seen);
        Assert.Equal(2, _office.Disposed);
        Assert.All(test.Failures, failure => Assert.IsType<TimeoutException>(failure));
    });

    [Fact]
    public void A_worker_can_call_itself_beyond_its_limit_with_objects_that_end_with_their_calls() =>
        _office.Simulated().Test(async test =>
        {
            _office.Job = async (own, what, token) =>
                what.Length == 5 ? what : await own.Actors.Get<IClerk>(own.Name).Run($"{what}{own.Number}", token);

            Assert.Equal("12345", await test.Actors.Get<IClerk>("a").Run(""));
            await test.SettleAsync();
            Assert.Equal((6, 4), (_office.Created, _office.Disposed));
        });

    [Fact]
    public void An_endless_cycle_of_workers_is_refused() => _office.Simulated().Test(async test =>
    {
        _office.Job = (own, what, token) => own.Actors.Get<IClerk>(own.Name == "a" ? "b" : "a").Run(what, token);

        var thrown = await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<IClerk>("a").Run(""));

        Assert.StartsWith("More than 32 stateless workers would wait in a row", thrown.Message, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void A_handler_does_not_wait_for_workers_that_wait_for_its_actor(int workerBegins, int handlerBegins) =>
        _office.Simulated().Test(async test =>
        {
            _office.Job = async (own, what, token) =>
            {
                await own.Pause(workerBegins * Second, token);
                return $"{await own.Actors.Get<IPurse>(what).Add(1)}";
            };
            _office.Act = async (context, _) =>
            {
                await context.Get<IClerk>("timer").Work(handlerBegins * Second);
                return $"{await context.Get<IClerk>("a").Work(Second)}";
            };
            Task<string> Consult(string name) => test.Actors.Get<IPurse>(name).Consult("ann");

            await Task.WhenAll(test.Actors.Get<IPurse>("ann").Act(""), Consult("bob"), Consult("cid"));

            Assert.Equal(2, await test.Actors.Get<IPurse>("ann").Read());
            Assert.Empty(test.Failures);
        });

    [Fact]
    public void A_limit_that_the_class_sets_holds_for_handlers_too() => Simulate
        .Actors(actors => actors.AddWorker<Tally>().Add<Purse>().PlaceBy<Purse>(_ => "all"))
        .Services(services => services.AddSingleton(_office))
        .Test(async test =>
        {
            _office.Act = async (context, _) => $"{await context.Get<ITally>("a").Count()}";

            var counts = await Task.WhenAll("abcde".Select(name => test.Actors.Get<IPurse>($"{name}").Act("")));

            Assert.Equal("12345", string.Concat(counts.Order(StringComparer.Ordinal)));
        });

    [MaxWorkers(1)]
    public sealed class Tally : StatelessWorker, ITally
    {
        private int _count;

        public async Task<int> Count() => await Actors.Get<IPurse>("other").Read() + ++_count;
    }
}
