using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Raft.Hosting.Tests.Hosts;

namespace Raft.Hosting.Tests.Desk;

/// <summary>The <see cref="TimeProvider"/> of the service's container.</summary>
public sealed class ClockTests : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Advancing_a_fake_clock_fires_what_is_due_and_nothing_else()
    {
        var time = new FakeTimeProvider();
        await using var service = await StartAsync(services => services.AddSingleton<TimeProvider>(time));
        IChore Chore(string name) => service.Actors.Get<IChore>(name);
        var before = await Chore("date").Now();
        await Chore("date").RunAt(before.Date + Pause);
        await Chore("delay").RunAfter(Pause);
        await Chore("timer").RunOnTimer(Pause);
        await Chore("later date").RunAt(before.Date + (2 * Pause));
        await Chore("later delay").RunAfter(2 * Pause);

        time.Advance(Pause);

        foreach (var name in new[] { "date", "delay", "timer" }) await Eventually.GetAsync(Chore(name).Runs, runs => runs == 1);
        var after = await Chore("date").Now();
        Assert.Equal((time.Start, time.Start + Pause), (before.Date, after.Date));
        Assert.InRange(after.Time - before.Time, Pause, 1.5 * Pause);
        Assert.Equal((0, 0), (await Chore("later date").Runs(), await Chore("later delay").Runs()));
        await Chore("set afterwards").RunAfter(Pause / 2);
        await Chore("at once").RunAfter(TimeSpan.Zero);
        await Eventually.GetAsync(Chore("at once").Runs, runs => runs == 1);
        Assert.Equal(0, await Chore("set afterwards").Runs());

        // That is longer than a session lasts.
        time.Advance(TimeSpan.FromDays(30));
        Assert.Equal(2, await Chore("date").Run());
        await Eventually.GetAsync(Chore("set afterwards").Runs, runs => runs == 1);
    }

    [Fact]
    public async Task A_scoped_clock_that_overrides_only_its_date_fires_reminders_and_leaves_log_time_alone()
    {
        var time = new Shifted();
        await using var service = await StartAsync(services => services.AddScoped<TimeProvider>(_ => time));
        var chore = service.Actors.Get<IChore>("a");
        var before = await chore.Now();
        await chore.RunAt(before.Date + Pause);

        time.Ahead = Pause;

        await Eventually.GetAsync(chore.Runs, runs => runs == 1);

        // Without being told, a leader looks at the date only after a minute.
        Assert.InRange((await chore.Now()).Time - before.Time, TimeSpan.Zero, TimeSpan.FromSeconds(55));
    }

    private Task<Service> StartAsync(Action<IServiceCollection> register)
    {
        var builder = Service.Builder(_root, "Development");
        register(builder.Services.AddSingleton<Breakpoint>());
        return Service.StartAsync(builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Chore>())).Build());
    }

    private sealed class Shifted : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }
}
