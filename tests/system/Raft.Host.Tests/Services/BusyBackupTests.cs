using Raft.Actors.Delivery;
using Raft.Actors.Hosting;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Storage.Services;
using Raft.ReplicatedActors;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>Backups of a service that goes on working.</summary>
public sealed class BusyBackupTests
{
    private const int Purses = 6;

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_group_that_is_created_after_a_backup_has_read_the_catalogue_is_in_it()
    {
        await using var shop = new Shop();
        await shop.StartAsync("n1");
        await shop.CreateAsync("early");
        await shop.HasVotersAsync(groups: 4, "n1");
        var gate = new Gate();
        _ = shop["n1"].GetGroup("early").DeliverAsync(new DeliverEffects((_, _) => Task.CompletedTask, gate), default);
        var taking = new ServiceBackupTaking(shop["n1"], node: null, isStale: false) { DrainTime = JournalService.Patience };
        var opening = taking.OpenAsync(default);
        await gate.Reached.Task.WaitAsync(JournalService.Patience);

        await shop.CreateAsync("late");
        gate.Passed.SetResult();

        Assert.Contains(shop["n1"].GetGroup("late").Settings.Group, (await opening).Groups);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Each_backup_under_load_is_restored_with_every_payment_whole_and_once()
    {
        await using var shop = new Shop { MoreActors = actors => actors.Add<Purse>() };
        await shop.StartAsync("n1");
        await shop.HasVotersAsync(groups: 3, "n1");
        var (payments, isLoaded) = (0, true);
        async Task PayAsync(int from)
        {
            while (Volatile.Read(ref isLoaded))
            {
                // Awaiting in one direction only, no two purses wait for each other.
                var number = Interlocked.Increment(ref payments);
                var to = from + 1 + (number / 2 % (Purses - from - 1));
                await shop.Actors.Get<Purse>($"{from}").TellAsync(new Pay(number, $"{to}", Awaits: number % 2 == 0));
            }
        }

        var load = Task.WhenAll(Enumerable.Range(0, 3 * (Purses - 1)).Select(i => PayAsync(i % (Purses - 1))));
        string[] files = [.. Enumerable.Range(1, 3).Select(i => shop.PathOf($"{i}.backup"))];
        foreach (var file in files)
        {
            var goal = Volatile.Read(ref payments) + 100;
            await Eventually.TrueAsync(() => Volatile.Read(ref payments) > goal);
            (await shop.RunAsync("backup", file)).EndedWith(0);
        }

        Volatile.Write(ref isLoaded, false);
        await load;
        foreach (var file in files)
        {
            await shop.StopAsync();
            shop.Lose("n1");
            await CommandLine.ExpectAsync(ExitCode.Done, ["restore", file, "--data", shop.PathOf("n1"), "--members", "n1"]);
            await shop.StartAsync("n1");

            // The restored service delivers the messages, and finishes the handlers, that were under way.
            var (paid, got) = await Eventually.GetAsync(() => ReadAsync(shop), all => all.Paid.ToHashSet().SetEquals(all.Got));
            Assert.NotEmpty(paid);
            Assert.Equal(paid, got);
        }
    }

    private static async Task<(int[] Paid, int[] Got)> ReadAsync(Shop shop)
    {
        var all = await Task.WhenAll(
            Enumerable.Range(0, Purses).Select(i => shop.Actors.Get<Purse>($"{i}").AskAsync(new Show())));
        return ([.. all.SelectMany(purse => purse.Paid).Order()], [.. all.SelectMany(purse => purse.Got).Order()]);
    }

    public sealed record Pay(int Number, string To, bool Awaits) : ICommand;

    public sealed record Take(int Number) : ICommand;

    public sealed record Show : IQuery<PurseState>;

    public sealed class PurseState
    {
        public IReadOnlyList<int> Paid { get; set; } = [];

        public IReadOnlyList<int> Got { get; set; } = [];
    }

    public sealed class Purse : ReplicatedActor<PurseState>
    {
        public async Task Handle(Pay pay, ActorContext context)
        {
            if (pay.Awaits) await context.Get<Purse>(pay.To).TellAsync(new Take(pay.Number));
            else context.Tell<Purse>(pay.To, new Take(pay.Number));
            State.Paid = [.. State.Paid, pay.Number];
        }

        public void Handle(Take take) => State.Got = [.. State.Got, take.Number];

        public PurseState Handle(Show query) => State;
    }

    /// <summary>Keeps a backup waiting between the catalogue and the other groups.</summary>
    private sealed class Gate : IHeldCalls
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Passed { get; } = new();

        public string? Hold(bool freezes)
        {
            Reached.TrySetResult();
            return Passed.Task.IsCompleted ? null : "the gate is closed";
        }

        public void Open()
        {
        }
    }
}
