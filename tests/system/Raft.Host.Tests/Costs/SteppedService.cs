using Akka.Actor;
using Akka.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Host.Tests.Costs;

/// <summary>What a request costs in three processes together.</summary>
/// <param name="Bytes">Allocated by the callers and in the mailboxes.</param>
/// <param name="MailboxRuns">How often an actor was given a thread.</param>
/// <param name="Frames">Sent by Akka.Remote.</param>
/// <param name="Syncs">Transactions of the journals, each of which is synced.</param>
/// <param name="Rows">Inserted into the journals.</param>
internal sealed record Cost(double Bytes, double MailboxRuns, double Frames, double Syncs, double Rows);

/// <summary>
/// Three processes of a service with SQLite journals and Akka.Remote, on a <see cref="Stepper"/> and a
/// <see cref="MemoryTransport"/>.
/// </summary>
internal sealed class SteppedService : IAsyncDisposable
{
    private const int Rounds = 10;
    private const string Executor = "type = Dispatcher, executor = \"Raft.Host.Tests.Costs.Stepper+Executors, Raft.Host.Tests\"";

    private const string Stepped = $$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          scheduler.implementation = "Raft.Host.Tests.Costs.Stepper+Scheduler, Raft.Host.Tests"
          actor {
            raft-dispatcher = "akka.remote.default-remote-dispatcher"
            raft-state-machine-dispatcher = "akka.actor.own-batch-dispatcher"
            default-dispatcher { {{Executor}} }
            internal-dispatcher { {{Executor}} }
            own-batch-dispatcher { {{Executor}} }
          }
          remote {
            default-remote-dispatcher { {{Executor}} }
            dot-netty.tcp.transport-class = "Raft.Host.Tests.Costs.MemoryTransport, Raft.Host.Tests"

            # These look at the real clock.
            transport-failure-detector.acceptable-heartbeat-pause = 1h
            watch-failure-detector.acceptable-heartbeat-pause = 1h
          }
          persistence.journal.sql.dispatcher { {{Executor}} }
        }
        raft { bootstrap-delay = 0s, hibernate-after = 0s, transfer-at-shutdown = off, client.request-timeout = 2m }
        """;

    private static readonly string[] Ids = ["n1", "n2", "n3"];
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Enough for an election, and for the processes to find out that they may send batches.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(3);

    private readonly TempFolder _data = new();
    private readonly Stepper _stepper = Stepper.Current = new Stepper();
    private readonly IHost[] _hosts;

    /// <param name="addGroups">Adds the groups, given what sets their node and members.</param>
    public SteppedService(Action<AkkaConfigurationBuilder, Action<RaftOptions>> addGroups)
    {
        var firstPort = RaftProcess.FreePorts(Ids.Length);
        string[] members = [.. Ids.Select((id, i) => $"{id}=127.0.0.1:{firstPort + i}")];
        _hosts = [.. Ids.Select(Build)];

        IHost Build(string id)
        {
            var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
            builder.Services.AddHealthChecks();
            builder.Services.AddReplicatedActors();
            builder.Services.AddAkka("costs", akka => addGroups(
                akka.WithSqliteJournal(_data.File(id))
                    .AddHocon(RaftTlsExtensions.Defaults, HoconAddMode.Append)
                    .AddHocon(Stepped, HoconAddMode.Prepend),
                raft => (raft.NodeId, raft.Members) = (id, members)));
            return builder.Build();
        }
    }

    /// <summary>The services of the first process, which has the callers.</summary>
    public IServiceProvider Services => _hosts[0].Services;

    /// <summary>The number of the process that leads the first group.</summary>
    public int FirstLeader { get; init; }

    public RaftGroups Groups => RaftGroups.Get(Services.GetRequiredService<ActorSystem>());

    /// <summary>Starts the processes, spreads the leaders, and counts what rounds of concurrent requests cost.</summary>
    /// <param name="atOnce">The number of requests in a round.</param>
    /// <param name="request">Sends the request with a number.</param>
    public async Task<Cost> MeasureAsync(int atOnce, Func<int, Task> request)
    {
        Task Round() => Task.WhenAll(Enumerable.Range(0, atOnce).Select(request));

        await _stepper.RunFreelyAsync(Task.WhenAll(_hosts.Select(host => Task.Run(() => host.StartAsync()))));
        await _stepper.RunFreelyAsync(Round());
        await _stepper.RunFreelyAsync(Task.WhenAll(_hosts.SelectMany(CatchUp)));
        return await _stepper.HoldAsync(() =>
        {
            Spread();
            Settle(Round());
            _stepper.Complete(Round());
            var before = Totals();
            var bytes = GC.GetAllocatedBytesForCurrentThread();
            for (var round = 0; round < Rounds; round++) _stepper.Complete(Round());
            bytes = GC.GetAllocatedBytesForCurrentThread() - bytes;
            double[] each = [.. Totals().Zip(before, (after, earlier) => (after - earlier) / (double)(Rounds * atOnce))];
            return new Cost(bytes / (Rounds * atOnce), each[0], each[1], each[2], each[3]);
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _stepper.RunFreelyAsync(Task.WhenAll(_hosts.Select(host => Task.Run(async () =>
        {
            await host.StopAsync();
            host.Dispose();
        }))));
        _data.Dispose();
    }

    /// <summary>A recovery and a new connection use the pool, so they must be over before the mailboxes are held.</summary>
    private static IEnumerable<Task> CatchUp(IHost host)
    {
        var groups = RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>());
        return groups.Names.Select(groups.GetGroup).Select(group => Eventually.TrueAsync(async () =>
            (await group.GetClusterAsync(StatusTimeout)).Count(node => node.Status?.LeaderId is not null) == Ids.Length));
    }

    private void Spread()
    {
        _stepper.Pass(SettlingTime);
        var transfers = new List<Task>();
        foreach (var (i, group) in Groups.Names.Select(Groups.GetGroup).Index())
        {
            var (target, status) = (new NodeId(Ids[(FirstLeader + i) % Ids.Length]), group.GetStatusAsync(Timeout));
            _stepper.Complete(status);
            if (status.Result.LeaderId != target) transfers.Add(group.TransferLeadershipAsync(target, Timeout));
        }

        Settle(Task.WhenAll(transfers));
    }

    /// <summary>Completes what may need timers, such as a client's search for a new leader.</summary>
    private void Settle(Task task)
    {
        _stepper.Pass(SettlingTime);
        _stepper.Complete(task);
    }

    private long[] Totals() => [_stepper.Runs, MemoryTransport.Frames, Ids.Sum(Transactions), Ids.Sum(Rows)];

    /// <summary>The index of SQLite's write-ahead log counts them in its third word (sqlite.org/walformat.html).</summary>
    private long Transactions(string id)
    {
        using var index = File.OpenHandle(
            Path.Combine(_data.File(id), $"{SqliteJournals.FileName}-shm"), share: FileShare.ReadWrite | FileShare.Delete);
        var word = new byte[sizeof(uint)];
        RandomAccess.Read(index, word, fileOffset: 2 * sizeof(uint));
        return BitConverter.ToUInt32(word);
    }

    private long Rows(string id)
    {
        var file = Path.Combine(_data.File(id), SqliteJournals.FileName);
        using var connection = new SqliteConnection($"Data Source={file};Mode=ReadOnly;Pooling=False");
        connection.Open();
        using var count = new SqliteCommand("SELECT count(*) FROM journal", connection);
        return (long)count.ExecuteScalar()!;
    }
}
