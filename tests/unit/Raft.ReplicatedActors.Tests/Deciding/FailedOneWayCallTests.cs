using Raft.Actors.Clients;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed class FailedOneWayCallTests : WorkerTests
{
    [Fact]
    public async Task One_that_has_failed_ahead_of_a_command_takes_effect_once_if_its_sender_goes_on_and_is_retried()
    {
        var (tries, runs) = (0, 0);
        var failingOnce = new Work(Script((state, _) =>
            ++tries == 1 ? throw new IOException() : Task.FromResult($"{++state.Count}")));
        var sender = new Work(Script(async (_, context) =>
        {
            Task<int> AddAsync() => context.Get<Worker>("bob").AskAsync(new Add(10));
            context.Add(new TellActor(typeof(Worker), "bob", failingOnce), isOneWayCall: true);
            if (await Record.ExceptionAsync(AddAsync) is not null) await AddAsync();
            return ++runs == 1 ? throw new IOException() : "";
        }));
        Now(WorkAsync("cat", (_, context) =>
        {
            context.Tell<Worker>("ann", sender);
            return Task.FromResult("");
        }));

        await Bank.DeliverAsync();
        Pass(TimeSpan.FromSeconds(2));
        await Bank.DeliverAsync();

        Assert.Equal((2, 11), (runs, CountOf("bob")));
    }

    [Fact]
    public async Task One_that_has_failed_ahead_of_a_command_does_not_repeat_its_own_commands_when_it_leaves_with_the_commit()
    {
        List<Guid> ids = [];
        var failingOnce = new Work(Script(async (state, context) =>
        {
            ids.Add(context.NewGuid());
            await context.Get<Worker>("dan").AskAsync(new Add(1));
            return ids.Count == 1 ? throw new IOException() : $"{++state.Count}";
        }));
        Now(WorkAsync("ann", async (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "bob", failingOnce), isOneWayCall: true);
            return $"{await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(new Add(10)))}";
        }));

        await Bank.DeliverAsync();

        Assert.Equal((1, 1), (CountOf("bob"), CountOf("dan")));
        Assert.Equal(ids[0], ids[1]);
    }

    [Fact]
    public void One_that_has_failed_ahead_of_a_command_sends_no_other_command_when_it_leaves_with_the_commit()
    {
        var tries = 0;
        var failingOnce = new Work(Script(async (state, context) =>
        {
            await context.Get<Worker>(++tries == 1 ? "dan" : "eve").AskAsync(new Add(1));
            return tries == 1 ? throw new IOException() : $"{++state.Count}";
        }));
        Now(WorkAsync("ann", async (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "bob", failingOnce), isOneWayCall: true);
            return $"{await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(new Add(10)))}";
        }));

        _ = Bank.BeginDelivery();
        Pass(TimeSpan.FromSeconds(31));

        Assert.Equal((2, 0, 1, 0), (tries, CountOf("bob"), CountOf("dan"), CountOf("eve")));
    }

    [Fact]
    public async Task One_that_its_group_has_not_answered_fails_its_sender_despite_a_catch_and_is_not_overtaken()
    {
        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => WorkAsync("ann", async (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "bob", new Add(1)), isOneWayCall: true);
            Bank.Obstacle = () => new RequestRefusedException("It is too large.");
            await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(new Add(10)));
            Bank.Obstacle = () => null;
            await Record.ExceptionAsync(() => context.Get<Worker>("bob").AskAsync(new Add(10)));
            return "";
        }));

        Assert.Contains("bob: It is too large.", failure.Message, StringComparison.Ordinal);
        Assert.Equal(0, CountOf("bob"));
    }
}
