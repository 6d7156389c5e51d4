using System.CommandLine;
using Akka.Actor;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.Typed;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Rows;

/// <summary>What a <see cref="RowsNode"/> runs.</summary>
internal enum RowsKind
{
    Top,
    PostgresTop,
    PlainWrites,
    IndexedWrites,
    ProjectedWrites,
    List,
    Counters,
    ArchivedCounters,
    Newest,
    NewestByKey,
    TwoValues,
    Limits,
}

/// <summary><c>rows-node</c>: a <see cref="Worker"/> with a <see cref="Workload"/>, in a service that calls UseRaft.</summary>
/// <param name="kind">What it runs.</param>
/// <param name="data">The folder of all nodes, or the connection string of PostgreSQL.</param>
internal sealed class RowsNode(RowsKind kind, string data)
{
    public const string Name = "rows-node";

    /// <summary>The order to start: the data's size, the node's number from 0, the number of nodes, the first port.</summary>
    public const string Start = "start";

    /// <summary>The orders of a <see cref="Workload"/>. A load has callers and milliseconds.</summary>
    public const string Fill = "fill", Reads = "reads", Writes = "writes", Check = "check";

    /// <summary>The orders to say whether the node leads, and how many states its projection has got.</summary>
    public const string Leads = "leads", Projected = "projected";

    /// <summary>The order to wait until the automatic backups have all writes.</summary>
    public const string Archived = "archived";

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(10);

    private readonly IdleProjection _projection = new();
    private IServiceProvider _services = null!;
    private Workload _workload = null!;

    public static Command Create()
    {
        var (kind, data) = (new Argument<RowsKind>("kind"), new Argument<string>("data"));
        var command = new Command(Name, "A process of the benchmarks of rows.") { kind, data };
        command.Hidden = true;
        command.SetAction((parsed, _) => Worker.ServeAsync(
            (_, _) => throw Worker.NoOrder(Worker.Run), new RowsNode(parsed.GetValue(kind), parsed.GetValue(data)!).ObeyAsync));
        return command;
    }

    private async Task<long[]> ObeyAsync(string order, int[] numbers)
    {
        switch (order)
        {
            case Start: _workload = await StartAsync(numbers[0], numbers[1], numbers[2], numbers[3]); return [];
            case Fill: await _workload.FillAsync(); return [];
            case Reads: return Worker.AnswerOf(await _workload.ReadAsync(TimeSpan.FromMilliseconds(numbers[1])));
            case Writes: return Worker.AnswerOf(await _workload.WriteAsync(numbers[0], TimeSpan.FromMilliseconds(numbers[1])));
            case Check: await _workload.CheckAsync(numbers[0]); return [];
            case Leads: return [await LeadsAsync() ? 1 : 0];
            case Projected: return [_projection.States];
            case Archived: await BackupWait.UntilRestorableAsync(_services); return [];
            default: throw Worker.NoOrder(order);
        }
    }

    private async Task<Workload> StartAsync(int size, int number, int nodes, int firstPort)
    {
        if (kind == RowsKind.PostgresTop)
            return new TopOfPostgres(await NpgsqlDataSource.Create(data).OpenConnectionAsync(), size);
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        var members = string.Join(',', Enumerable.Range(0, nodes).Select(i => $"n{i + 1}=127.0.0.1:{firstPort + i}"));
        builder.Configuration.AddInMemoryCollection(
            [new("Raft:Data", data), new("Raft:NodeId", $"n{number + 1}"), new("Raft:Members", members)]);
        if (kind == RowsKind.ArchivedCounters) builder.Configuration["Raft:Backup:To"] = $"{data}-backups";
        builder.Logging.AddSimpleConsole().SetMinimumLevel(LogLevel.Warning);
        var host = builder.UseRaft(raft => raft.AddActors(AddActors)).Build();
        await host.StartAsync();
        _services = host.Services;
        var actors = _services.GetRequiredService<IActorClient>();
        return kind switch
        {
            RowsKind.Top => new TopOfActors(actors, size),
            RowsKind.List => new ListEnd(actors.Get<IRoom>("room"), size),
            RowsKind.Counters or RowsKind.ArchivedCounters => new CounterWrites(actors, size),
            RowsKind.Newest or RowsKind.NewestByKey or RowsKind.TwoValues => new ListPage(actors, kind, size),
            RowsKind.Limits => new AtLimits(actors),
            _ => new OrderWrites(actors, size, hasIndexes: kind == RowsKind.IndexedWrites),
        };
    }

    private void AddActors(ReplicatedActorsOptions actors) => _ = kind switch
    {
        RowsKind.List => actors.Add<Room>(),
        RowsKind.PlainWrites => actors.Add<PlainOrder>(),
        RowsKind.ProjectedWrites => actors.Add<PlainOrder>().Project<PlainOrder, OrderState>("idle", _ => _projection),
        RowsKind.Counters or RowsKind.ArchivedCounters => actors.Add<TypedCounter>(),
        >= RowsKind.Newest => actors.Add<Desk>(),
        _ => actors.Add<IndexedOrder>(),
    };

    private async Task<bool> LeadsAsync()
    {
        var group = RaftGroups.Get(_services.GetRequiredService<ActorSystem>()).GetGroup("actors-0");
        return (await group.GetStatusAsync(StatusTimeout)).Role == RaftRole.Leader;
    }
}
