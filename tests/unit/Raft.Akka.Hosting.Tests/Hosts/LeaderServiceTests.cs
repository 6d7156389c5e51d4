using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Hosting.Tests.Hosts;

public sealed class LeaderServiceTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>A sole node leads at once. With the usual lease, a pause of a busy machine would cancel its work.</summary>
    private static readonly string[] LongLease = ["ElectionTimeoutMin=10m", "ElectionTimeoutMax=20m"];

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task One_that_throws_leaves_the_host_running_and_is_named_by_the_status_and_the_doctor()
    {
        await using var service = await StartAsync((_, _) => throw new IOException("ann@example.com"));

        await Eventually.TrueAsync(async () =>
            (await service.Http.GetStringAsync("/raft/api/status")).Contains("leaderWorkAlarm", StringComparison.Ordinal));

        var doctor = await service.Http.GetStringAsync("/raft/api/doctor");
        Assert.Contains("Invoices has failed with IOException", doctor, StringComparison.Ordinal);
        Assert.DoesNotContain("ann@", doctor, StringComparison.Ordinal);
        Assert.False(service.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        Assert.True(await service.Get<IRaftClient<Seats>>().ProposeAsync("A1"));
    }

    [Fact]
    public async Task One_that_would_be_stopped_after_its_node_ends_first_and_can_still_write()
    {
        var (begun, written) = (new TaskCompletionSource(), new TaskCompletionSource<bool>());
        var service = await StartAsync(async (seats, token) =>
        {
            begun.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            written.TrySetResult(await seats.ProposeAsync("last", cancellationToken: CancellationToken.None));
        });
        await begun.Task.WaitAsync(Patience);

        await service.DisposeAsync();

        Assert.True(await written.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_stop_of_the_host_cancels_all_of_them_together()
    {
        var (begun, cancelled, ended) = (0, 0, 0);
        var (bothBegun, bothCancelled) = (new TaskCompletionSource(), new TaskCompletionSource());
        async Task WorkAsync(IRaftClient<Seats> seats, CancellationToken token)
        {
            token.Register(() => _ = Interlocked.Increment(ref cancelled) == 2 && bothCancelled.TrySetResult());
            if (Interlocked.Increment(ref begun) == 2) bothBegun.SetResult();
            await bothCancelled.Task;
            Interlocked.Increment(ref ended);
        }

        var builder = Service.Builder(_root, "Production", [.. LongLease, "LeaderWorkTimeout=1h"]);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.UseRaft(raft => raft.AddStateMachine<Seats>("seats"));
        IHostedService New(IServiceProvider all) =>
            new Invoices(all.GetRequiredService<RaftGroup>(), all.GetRequiredService<IRaftClient<Seats>>(), WorkAsync);
        builder.Services.AddSingleton(New).AddHostedService(all => new Plain(all.GetRequiredService<RaftGroup>(), WorkAsync));
        var service = await Service.StartAsync(builder.Build());
        await bothBegun.Task.WaitAsync(Patience);

        await service.DisposeAsync().AsTask().WaitAsync(Patience);

        Assert.Equal(2, ended);
    }

    [Fact]
    public async Task In_a_service_with_several_groups_the_error_says_how_to_name_one()
    {
        await using var service = await Service.StartAsync(_root, raft => raft.AddStateMachine<Seats>("seats").AddLocks());

        var refusal = Assert.Throws<InvalidOperationException>(service.Get<RaftGroup>);

        Assert.Contains("[FromKeyedServices(", refusal.Message, StringComparison.Ordinal);
    }

    private Task<Service> StartAsync(Func<IRaftClient<Seats>, CancellationToken, Task> work)
    {
        var builder = Service.Builder(_root, "Production", [.. LongLease, "LeaderWorkTimeout=1m"]);
        builder.Services.AddHostedService(services =>
            new Invoices(services.GetRequiredService<RaftGroup>(), services.GetRequiredService<IRaftClient<Seats>>(), work));
        return Service.StartAsync(builder.UseRaft(raft => raft.AddStateMachine<Seats>("seats")).Build());
    }

    private sealed class Plain(RaftGroup group, Func<IRaftClient<Seats>, CancellationToken, Task> work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            group.RunAsLeaderAsync((_, token) => work(null!, token), stoppingToken);
    }

    private sealed class Invoices(
        RaftGroup group, IRaftClient<Seats> seats, Func<IRaftClient<Seats>, CancellationToken, Task> work) : LeaderService(group)
    {
        protected override Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken) =>
            work(seats, cancellationToken);
    }
}
