using Raft.Actors.Lease.Holding;
using Xunit;

namespace Raft.Actors.Lease.Tests.Holding;

/// <summary>Owners contend while requests are lost, delayed past their callers' patience, and cut off for long.</summary>
public sealed class RandomRunTests
{
    [Fact]
    public void Two_owners_never_work_at_once_and_the_lock_is_free_in_the_end()
    {
        (int Holds, int Losses)[] runs = [];

        World.Inline(() => runs = [.. Enumerable.Range(1, 20).Select(Run)]);

        Assert.InRange(runs.Sum(run => run.Holds), 200, int.MaxValue);
        Assert.InRange(runs.Sum(run => run.Losses), 10, int.MaxValue);
    }

    private static (int Holds, int Losses) Run(int seed)
    {
        var (world, random) = (new World(), new Random(seed));
        Process[] processes = [world.Start("a"), world.Start("b"), world.Start("c")];
        foreach (var process in processes) process.Connection.Fates = Faults(world, random);
        Process[] owners = [.. processes, processes[0] with { Owner = new LockOwner("neighbour") }];
        var (workers, end) = (owners.Select(owner => new Worker(world, owner, random)).ToArray(), TimeSpan.FromMinutes(5));
        var working = Task.WhenAll(workers.Select(worker => worker.RunAsync(end)));
        for (; !working.IsCompleted; world.Tick())
            Assert.True(workers.Count(worker => worker.IsWorking) <= 1, $"Seed {seed} has two holders at {world.Now}.");

        Assert.True(working.IsCompletedSuccessfully, $"{working.Exception}");
        foreach (var process in processes) process.Reconnect();
        world.Pass(60);
        Assert.True(world.Store.Places.Count == 0, $"Seed {seed} leaves the lock taken.");
        return (workers.Sum(worker => worker.Holds), workers.Sum(worker => worker.Losses));
    }

    private static Func<Request, Fate> Faults(World world, Random random)
    {
        var cutUntil = TimeSpan.Zero;
        return _ => world.Now < cutUntil ? Fate.Lost : random.Next(100) switch
        {
            < 1 => Fate.Lost with { End = (cutUntil = world.Now + TimeSpan.FromSeconds(random.Next(10, 25))) - world.Now },
            < 2 => Fate.Lost,
            < 8 => Fate.Late(random.Next(1, 30)),
            < 10 => new Fate(World.Step, TimeSpan.FromSeconds(random.Next(1, 8))),
            _ => Fate.Prompt,
        };
    }

    /// <summary>Works for a while under the lock. It releases the lock before it stops, and stops as late as it may.</summary>
    private sealed class Worker(World world, Process process, Random random)
    {
        public bool IsWorking { get; private set; }

        public int Holds { get; private set; }

        public int Losses { get; private set; }

        public async Task RunAsync(TimeSpan end)
        {
            while (world.Now < end)
            {
                await PauseAsync(TimeSpan.FromMilliseconds(random.Next(10, 2000)));
                var acquiring = process.AcquireAsync();
                await ((Task)acquiring).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!acquiring.IsCanceled && await acquiring is { } place) await WorkAsync(place);
            }
        }

        private async Task WorkAsync(Place place)
        {
            (IsWorking, Holds) = (true, Holds + 1);
            var (lost, stopped) = (place.WhenLostAsync(), new TaskCompletionSource());
            var done = PauseAsync(TimeSpan.FromSeconds(random.Next(4) == 0 ? 40 : 1));
            if (await Task.WhenAny(lost, done) == lost) Losses++;
            _ = process.ReleaseAsync(stopped.Task);
            await PauseAsync(random.Next(2) == 0 ? World.Step : World.Times.Margin - World.Step);
            IsWorking = false;
            stopped.SetResult();
        }

        private Task PauseAsync(TimeSpan pause) => world.Time.PauseAsync(pause, CancellationToken.None);
    }
}
