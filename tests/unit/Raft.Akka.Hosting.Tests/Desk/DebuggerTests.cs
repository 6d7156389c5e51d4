using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Hosting.Tests.Hosts;

namespace Raft.Hosting.Tests.Desk;

public sealed class DebuggerTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly Breakpoint _breakpoint = new();
    private volatile bool _isAttached;

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task The_time_of_a_handler_stands_still_while_a_debugger_is_attached()
    {
        await using var service = await StartAsync("Actors:HandlerTimeout=200ms", "EffectTimeout=200ms");
        var (called, reminded) = (service.Actors.Get<IChore>("called"), service.Actors.Get<IChore>("reminded"));
        _isAttached = true;
        _breakpoint.Set();
        await reminded.RunAfter(TimeSpan.Zero);
        var call = called.Run();
        await Eventually.TrueAsync(() => _breakpoint.Hits == 2);

        await LetPassAsync(service, TimeSpan.FromMilliseconds(600));
        _breakpoint.Continue();

        Assert.Equal((1, 1, 2), (await call, await Eventually.GetAsync(reminded.Runs, runs => runs > 0), _breakpoint.Hits));
        _isAttached = false;
        _breakpoint.Set();
        var late = await Assert.ThrowsAsync<ActorFailedException>(called.Run);
        Assert.Contains("(HandlerTimeout)", late.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_outlasts_its_timeout_until_the_debugger_leaves()
    {
        var port = RaftProcess.FreePorts(2);
        _isAttached = true;
        await using var service = await StartAsync(
            "NodeId=n1", $"Members=n1=127.0.0.1:{port},n2=127.0.0.1:{port + 1}", "Actors:StartTimeout=0s",
            "Client:RequestTimeout=200ms", "Client:SearchAfter=60ms", "Client:FailoverAfter=100ms");
        var call = service.Get<Raft.Actors.Hosting.RaftGroups>().GetClient("actors-0").ProposeAsync(new byte[1]);

        await Assert.ThrowsAsync<TimeoutException>(() => call.WaitAsync(TimeSpan.FromMilliseconds(600)));
        _isAttached = false;

        await Assert.ThrowsAsync<RaftUnavailableException>(() => call);
    }

    /// <summary>A reminder that was due before a leader's term may have ended the process of the previous one.</summary>
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Only_without_a_debugger_a_handler_leaves_the_mark_that_blames_it_for_the_end_of_its_process(
        bool isAttached, int marks)
    {
        _isAttached = isAttached;
        await using var service = await StartAsync();
        var (folder, found) = (_root.File("data/n1"), new TaskCompletionSource<int>());
        _breakpoint.OnHit = () => found.SetResult(Directory.GetFiles(folder, "*.handling").Length);

        await service.Actors.Get<IChore>("a").RunAt(DateTimeOffset.UnixEpoch);

        Assert.Equal(marks, await found.Task);
    }

    private static async Task LetPassAsync(Service service, TimeSpan time)
    {
        var clock = service.Actors.Get<IChore>("clock");
        var start = await clock.Now();
        await Eventually.GetAsync(clock.Now, now => now.Time - start.Time > time);
    }

    private Task<Service> StartAsync(params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Services.AddSingleton(_breakpoint).AddAkka("service", akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .AddSetup(new Debugging(() => _isAttached)));
        return Service.StartAsync(builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Chore>())).Build());
    }
}
