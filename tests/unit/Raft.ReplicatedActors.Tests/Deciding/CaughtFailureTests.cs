using Raft.ReplicatedActors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>The handler of a message to ann catches what an awaited command throws, goes on, and is then retried.</summary>
public sealed class CaughtFailureTests : WorkerTests
{
    private int _runs;

    [Fact]
    public async Task A_command_that_the_handler_has_retried_itself_takes_effect_once()
    {
        var flaky = Counting(failures: 1, new IOException());

        await RunAsync(async context =>
        {
            if (await TryAsync(context, "bob", flaky) is not null) await context.Get<Worker>("bob").AskAsync(flaky);
            if (_runs < 3) throw new IOException();
        });

        Assert.Equal((3, 1), (_runs, CountOf("bob")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_command_that_the_library_has_refused_is_not_sent_again_once_the_handler_has_acted_on_that(bool rethrows)
    {
        var refused = Counting(failures: 2, Cycle());

        await RunAsync(async context =>
        {
            try
            {
                await Task.WhenAll(context.Get<Worker>("bob").AskAsync(refused), context.Get<Worker>("eve").AskAsync(refused));
            }
            catch (ActorRefusedException)
            {
                await context.Get<Worker>("dan").AskAsync(new Add(10));
                if (_runs == 1 && rethrows) throw;
            }

            if (_runs == 1) throw new IOException();
        });

        Assert.Equal((2, 0, 0, 10), (_runs, CountOf("bob"), CountOf("eve"), CountOf("dan")));
        Assert.Contains("differs", Assert.Single(Failed()).Error);
    }

    [Fact]
    public async Task A_refusal_of_the_library_that_ends_one_branch_is_not_made_final_by_another()
    {
        var refused = Counting(failures: 2, Cycle());

        await RunAsync(async context =>
        {
            await using var disposedAfterAllBranches = new MemoryStream();
            async Task AddAsync()
            {
                for (var step = 1; step <= 4; step++) await context.Get<Worker>("dan").AskAsync(new Add(step));
            }

            await Task.WhenAll(
                context.Get<Worker>("bob").AskAsync(refused), context.Get<Worker>("eve").AskAsync(refused), AddAsync());
        });

        Assert.Equal((2, 1, 1, 10), (_runs, CountOf("bob"), CountOf("eve"), CountOf("dan")));
    }

    [Fact]
    public async Task A_retried_command_takes_effect_once_although_a_refusal_in_a_later_branch_ends_the_attempt()
    {
        var (flaky, refused) = (Counting(failures: 1, new IOException()), Counting(failures: 1, Cycle()));

        await RunAsync(async context =>
        {
            if (await TryAsync(context, "bob", flaky) is not null) await context.Get<Worker>("bob").AskAsync(flaky);
            var branch = context.Get<Worker>("eve").AskAsync(refused);
            for (var step = 1; step <= 4; step++) await context.Get<Worker>("dan").AskAsync(new Add(step));
            await branch;
        });

        Assert.Equal((2, 1, 1), (_runs, CountOf("bob"), CountOf("eve")));
    }

    [Fact]
    public async Task Equal_commands_whose_failures_the_handler_passes_on_are_sent_again()
    {
        var flaky = Counting(failures: 2, new IOException());

        await RunAsync(async context =>
        {
            List<Exception> failures = [];
            for (var item = 0; item < 3; item++)
                if (await TryAsync(context, "bob", flaky) is { } failure) failures.Add(failure);
            if (failures.Count > 0) throw new AggregateException(failures);
        });

        Assert.Equal((2, 3), (_runs, CountOf("bob")));
    }

    [Fact]
    public async Task A_failed_command_that_only_other_commands_have_followed_is_sent_again()
    {
        var flaky = Counting(failures: 1, new IOException());

        await RunAsync(async context =>
        {
            var failure = await TryAsync(context, "bob", flaky);
            await context.Get<Worker>("dan").AskAsync(flaky);
            if (failure is not null) throw new InvalidOperationException("Not all were reached.");
        });

        Assert.Equal((2, 1, 1), (_runs, CountOf("bob"), CountOf("dan")));
    }

    private static Exception Cycle() => Outcomes.CallRefused("These actors would wait for each other.").ToException();

    private static Task<Exception?> TryAsync(ActorContext context, string name, Work work) =>
        Record.ExceptionAsync(() => context.Get<Worker>(name).AskAsync(work));

    private Work Counting(int failures, Exception failure) =>
        new(Script((state, _) => failures-- > 0 ? throw failure : Task.FromResult($"{++state.Count}")));

    private async Task RunAsync(Func<ActorContext, Task> handler)
    {
        Send(async (_, context) =>
        {
            _runs++;
            await handler(context);
            return "";
        });

        for (var attempt = 0; attempt < 6; attempt++)
        {
            await Bank.DeliverAsync();
            Pass(TimeSpan.FromSeconds(10));
        }
    }
}
