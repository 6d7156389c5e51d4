using Microsoft.Extensions.DependencyInjection;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>An actor goes on as before when an undone transaction has replaced its object.</summary>
public sealed class ReplacedObjectTests
{
    public interface IMeter : IActor
    {
        [Transaction]
        Task Refuse();

        [Transaction]
        Task CallMany(bool refuses);

        Task<int> Ticks();
    }

    public interface IWriter : IActor
    {
        Task<int> Write(bool refuses);
    }

    [Fact]
    public void The_new_object_does_not_put_off_the_timer_of_the_former_one() => Host(closing: TimeSpan.Zero).Test(async test =>
    {
        var meter = test.Actors.Get<IMeter>("a");
        await meter.Ticks();
        for (var end = test.UtcNow.AddSeconds(10.5); test.UtcNow < end;)
        {
            await meter.Ticks();
            await Assert.ThrowsAsync<ActorRefusedException>(meter.Refuse);
            await test.AdvanceAsync(TimeSpan.FromSeconds(0.3));
        }

        Assert.Equal(5, await meter.Ticks());
    });

    [Fact]
    public void It_is_activated_when_the_former_one_has_ended() => Host(TimeSpan.FromSeconds(1)).Test(async test =>
    {
        var meter = test.Actors.Get<IMeter>("a");
        await Assert.ThrowsAsync<ActorRefusedException>(meter.Refuse);
        var refused = test.UtcNow;

        await meter.Ticks();

        Assert.InRange((test.UtcNow - refused).TotalSeconds, 0.5, 1.5);
    });

    [Fact]
    public void It_also_waits_if_its_class_has_no_activation() => Host(TimeSpan.FromSeconds(1)).Test(async test =>
    {
        var writer = test.Actors.Get<IWriter>("a");
        await Assert.ThrowsAsync<ActorRefusedException>(() => writer.Write(refuses: true));

        Assert.Equal(1, await writer.Write(refuses: false));
    });

    [Fact]
    public void It_does_not_wait_long_for_one_that_hangs() => Host(TimeSpan.FromHours(1)).Test(async test =>
    {
        var meter = test.Actors.Get<IMeter>("a");
        await Assert.ThrowsAsync<ActorRefusedException>(meter.Refuse);
        var refused = test.UtcNow;

        var failed = await Assert.ThrowsAsync<ActorFailedException>(meter.Ticks);

        Assert.Equal("The file is open.", failed.InnerException?.Message);
        Assert.InRange((test.UtcNow - refused).TotalSeconds, 2.5, 3.5);
    });

    [Fact]
    public void The_waits_for_many_that_hang_do_not_add_up() => Host(TimeSpan.FromHours(1)).Test(async test =>
    {
        var meter = test.Actors.Get<IMeter>("shared");
        await Assert.ThrowsAsync<ActorRefusedException>(() => meter.CallMany(refuses: true));
        var refused = test.UtcNow;

        await meter.CallMany(refuses: false);

        Assert.InRange((test.UtcNow - refused).TotalSeconds, 2.5, 4);
    });

    [Fact]
    public void A_timer_that_an_activation_starts_twice_is_replaced() => Host(closing: TimeSpan.Zero).Test(async test =>
    {
        var meter = test.Actors.Get<IMeter>("twice");
        await meter.Ticks();

        await test.AdvanceAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(0, await meter.Ticks());
    });

    private static ActorSimulation Host(TimeSpan closing) =>
        Simulate.Actors(actors => actors.Add<Meter>().Add<Writer>().PlaceBy<Meter>(_ => "shop"))
            .Services(services => services.AddSingleton(new Disk(closing, [])));

    public sealed record Disk(TimeSpan Closing, HashSet<string> OpenFiles);

    public sealed class Writer(Disk disk, TimeProvider time) : ReplicatedActor<int>, IWriter
    {
        public async Task<int> Write(bool refuses)
        {
            State += disk.OpenFiles.Add("log") ? 1 : throw new InvalidOperationException("The file is open.");
            return refuses ? throw new ActorRefusedException("No.") : State;
        }

        protected override async Task OnDeactivateAsync()
        {
            await Task.Delay(disk.Closing, time);
            disk.OpenFiles.Remove("log");
        }
    }

    public sealed class Meter(Disk disk, TimeProvider time) : ReplicatedActor<int>, IMeter
    {
        [NotStored]
        private string _file = "";

        public async Task Refuse()
        {
            await Context.Get<IMeter>("other").Ticks();
            throw new ActorRefusedException("No.");
        }

        public async Task CallMany(bool refuses)
        {
            for (var i = 0; i < 15; i++) await Context.Get<IMeter>($"shared {i}").Ticks();
            if (refuses) throw new ActorRefusedException("No.");
        }

        public async Task<int> Ticks() => State;

        protected override async Task OnActivateAsync(CancellationToken cancellationToken)
        {
            if (!disk.OpenFiles.Add(_file = Context.Name) && !_file.StartsWith("shared", StringComparison.Ordinal))
                throw new InvalidOperationException("The file is open.");
            Context.StartTimer("tick", TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2), CountAsync);
            if (_file == "twice") Context.StartTimer("tick", TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(5), CountAsync);
        }

        protected override async Task OnDeactivateAsync()
        {
            await Task.Delay(disk.Closing, time);
            disk.OpenFiles.Remove(_file);
        }

        /// <summary>A timer can run a method that has a result.</summary>
        private async Task<int> CountAsync() => ++State;
    }
}
