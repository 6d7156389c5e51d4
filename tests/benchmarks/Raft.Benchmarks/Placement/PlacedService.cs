using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Benchmarks.Counters;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Testing;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Benchmarks.Placement;

/// <summary>This process as a part of a service with placement, and its share of the calls.</summary>
internal sealed class PlacedService : IAsyncDisposable
{
    private const int Counters = 1000;
    private const int Writers = 32;
    private const int Attempts = 12;

    /// <summary>Calls change the size of a group by less, and a slot that moves by more.</summary>
    private const double SlotShare = 0.02;

    private readonly IHost _host;
    private readonly IActorClient _actors;
    private PlacementStatus? _last;

    private PlacedService(IHost host)
    {
        (_host, _actors) = (host, host.Services.GetRequiredService<IActorClient>());
        Load = new PacedLoad(CallAsync);
    }

    /// <summary>The calls of counters.</summary>
    public PacedLoad Load { get; }

    /// <summary>Starts the service, and waits until an actor answers.</summary>
    public static async Task<PlacedService> StartAsync(int number, int firstPort, string data)
    {
        var builder = ServiceHost.Builder(number, firstPort, data, (akka, join) => akka
            .WithReplicatedActors("actors", actors =>
            {
                // A measurement can't wait half an hour for its further processes to get groups.
                actors.SplitAfter = TimeSpan.Zero;
                actors.Add<Counter>().Add<Document>().Raft = raft =>
                {
                    join(raft);

                    // The processes share one disk and one memory, so none has more room than another.
                    (raft.Placement, raft.MinFreeSpace) = (true, 0);
                };
            }));
        builder.Services.AddReplicatedActors().AddRaftGroups();
        var host = builder.Build();
        await host.StartAsync();
        var service = new PlacedService(host);
        await RepeatAsync(() => service.CallAsync(0));
        return service;
    }

    /// <summary>Writes the documents of a range.</summary>
    /// <exception cref="InvalidOperationException">A call failed.</exception>
    public async Task WriteAsync(int from, int to)
    {
        Task WriteOneAsync(int number) =>
            _actors.Get<Document>($"document {number}").TellAsync(new Write(RandomNumberGenerator.GetHexString(Document.Bytes)));
        var result = await LoadGenerator.RunAsync(
            Writers, i => from + i < to, (_, i) => RepeatAsync(() => WriteOneAsync(from + i)));
        if (result.FirstError is { } error) throw new InvalidOperationException(error.Message, error);
    }

    /// <summary>Asks all processes what they hold.</summary>
    /// <param name="processes">The number of processes that should have replicas.</param>
    public async Task<Standing> LookAsync(int processes)
    {
        var (last, now) = (_last, await _host.Services.GetRequiredService<RaftGroups>().Placement!.GetStatusAsync());
        _last = now;
        var isWhole = now is { Planner: not null, Moves: [] }
            && now.Processes.Count(process => process is { State: ProcessState.Up, Replicas: > 0 }) == processes
            && now.Groups.All(group => group is { Leader: not null, Problems: [] } && group.Voters.Count == group.Replicas);
        var isSame = last?.Groups.Count == now.Groups.Count && last.Groups.Zip(now.Groups, IsSame).All(same => same);
        return new Standing(isWhole && isSame, now.Groups.Count, now.Processes.Max(process => process.StateBytes));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Load.DisposeAsync();
        await _host.StopAsync();
        _host.Dispose();
    }

    private static bool IsSame(PlacedGroupStatus last, PlacedGroupStatus now) =>
        last.Leader == now.Leader && last.Voters.SequenceEqual(now.Voters)
        && Math.Abs(last.StateBytes - now.StateBytes) <= SlotShare * last.StateBytes;

    /// <summary>A process that starts on a busy machine may need several time-outs to find its groups.</summary>
    private static async Task RepeatAsync(Func<Task> call)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await call();
                return;
            }
            catch (RaftClientException) when (attempt < Attempts)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100));
            }
        }
    }

    private Task<long> CallAsync(int number) =>
        _actors.Get<Counter>(CounterLoad.NameOf(number % Counters)).AskAsync(new Add());
}

/// <summary>What a look at all processes has found.</summary>
/// <param name="IsStill">Whether all groups are whole, and nothing has moved since the last look.</param>
/// <param name="Groups">The number of groups.</param>
/// <param name="StateBytes">The size of the states of the process that has the most.</param>
internal sealed record Standing(bool IsStill, int Groups, long StateBytes);
