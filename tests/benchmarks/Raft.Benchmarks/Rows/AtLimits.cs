using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Rows;

/// <summary>
/// Runs loads at the limits of docs/actors/limits.md, one after the other. A call may be refused as overloaded; any other failure
/// ends the run, and so does a lack of memory anywhere in the process.
/// </summary>
internal sealed class AtLimits(IActorClient actors) : Workload
{
    private const int Many = 2000, State = 200_000, Command = 390_000, Result = 500_000, Event = 130_000, Elements = 200_000;

    public override async Task FillAsync()
    {
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
        {
            if (thrown.Exception is OutOfMemoryException) Environment.FailFast(Describe(), thrown.Exception);
        };
        await AtOnceAsync(Many, number => Of(number).Grow(State));
        await ForEachAsync(callers: 1, Many, number => Of(number).Grow(State));
        await AtOnceAsync(Many, number => Of(number).Read(1));
        await AtOnceAsync(Many, number => Of(number).SetStage(1));
        await AtOnceAsync(Many, _ => Of(0).SetStage(Random.Shared.Next()));
        var text = new string('x', Command);
        await ForEachAsync(callers: 100, Many / 4, number => TryAsync(() => Of(number).Take(text)));
        await Of(0).Grow(Result);
        await ForEachAsync(callers: 100, Many, _ => TryAsync(() => Of(0).Read(Result)));
        await LargestStatesAsync();
        await AtOnceAsync(8, _ => actors.States<IDesk, DeskState>().Where(desk => desk.Stage < 0).CountAsync());
        await ScanAsync();
        await SubscribeAsync();
    }

    public override Task<LoadResult> ReadAsync(TimeSpan time) => RepeatAsync(callers: 1, time, () => Of(1).Read(1));

    public override Task CheckAsync(int writes) => Of(1).SetStage(0);

    private static string Describe()
    {
        var (heap, held) = (GC.GetGCMemoryInfo(), HeapBudget.OfProcess.Limits.Select(one => $"{one.Name} {one.Used >> 20}"));
        return $"Out of memory. In MiB: limit {heap.TotalAvailableMemoryBytes >> 20}, heap {heap.HeapSizeBytes >> 20}, of which "
            + $"gaps {heap.FragmentedBytes >> 20}; {string.Join(", ", held)}.";
    }

    private static Task AtOnceAsync(int count, Func<int, Task> call) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(number => TryAsync(() => call(number))));

    private static async Task TryAsync(Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (OverloadedException)
        {
            // That is how a process says that it has no room.
        }
    }

    private IDesk Of(int number) => actors.Get<IDesk>($"{number}");

    private async Task LargestStatesAsync()
    {
        var largest = (int)Math.Min(64 << 20, HeapBudget.OfProcess.MaxValueBytes) - 1024;
        await ForEachAsync(callers: 1, 4, number => Of(number).Grow(largest));
        await AtOnceAsync(16, number => number < 8 ? Of(number % 4).SetStage(number) : Of(number % 4).Read(1));
        var beyond = Of(0).Grow(60_000_000);
        await beyond.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Require(largest > 60_000_000 || beyond.Exception?.InnerException is ActorFailedException, "A huge state was stored.");
    }

    private async Task ScanAsync()
    {
        const int AtOnce = 10_000;
        var desk = actors.Get<IDesk>("thread");
        for (var first = 0; first < Elements; first += AtOnce) await desk.Fill(first, AtOnce, hasKeys: false);
        await AtOnceAsync(4, async _ => Require(await desk.CountEven() == Elements / 2, "A scan is wrong."));
    }

    private async Task SubscribeAsync()
    {
        const int Subscribers = 1000, Publishers = 100;
        await ForEachAsync(callers: 1, Publishers, number => Of(number + Many).Announce(count: 4, Event));
        await AtOnceAsync(Subscribers, async number =>
        {
            var seen = 0;
            await foreach (var _ in Of(Many + (number % Publishers)).WatchAsync<Announcement>(EventPosition.Oldest))
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
                if (++seen == 2) break;
            }
        });
    }
}
