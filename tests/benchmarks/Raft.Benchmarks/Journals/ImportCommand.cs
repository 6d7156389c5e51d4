using System.CommandLine;
using System.Diagnostics;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Raft.Actors.Persistence;
using Raft.Actors.Persistence.Import;
using Raft.Actors.Sqlite;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Journals;

/// <summary><c>import</c>: how long a service stands still when it moves in from PostgreSQL.</summary>
internal static class ImportCommand
{
    private const int Writers = 4;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(40);

    public static Command Create()
    {
        var actors = NumberOption.Create("--actors", "The number of persistent actors.", 10_000, 100, 10_000_000);
        var events = NumberOption.Create("--events", "The events of each.", 20, 1, 100_000);
        var data = DataFolder.Option(Path.GetTempPath());
        var command = new Command("import", "An import from PostgreSQL into a sole node, while the former service writes.")
        {
            actors, events, data,
        };
        command.SetAction((parsed, token) => DataFolder.RunAsync(
            parsed.GetValue(data)!,
            () => RunAsync(parsed.GetValue(data)!, parsed.GetValue(actors), parsed.GetValue(events), token),
            token));
        return command;
    }

    private static async Task RunAsync(string data, int actors, int events, CancellationToken token)
    {
        await using var server = await WorkerCluster.StartServerAsync();
        var connection = await server.CreateDatabaseAsync();
        using var former = await StartAsync(akka => akka.WithDefaultSqlPlugins(connection));
        Task PersistAsync(int actor, int count) =>
            SystemOf(former).ActorOf(Props.Create<Entity>($"actor {actor}")).Ask<long>(count, Patience, token);
        await PersistAsync(0, events);
        await Parallel.ForAsync(1, actors, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (actor, _) =>
            await PersistAsync(actor, events));

        using var host = await StartAsync(akka => akka.WithSqlPlugins(connection).WithSqliteJournal(data).WithRaftPersistence(
            persistence => persistence.Raft =
                raft => (raft.NodeId, raft.Members) = ("n1", [$"n1=127.0.0.1:{RaftProcess.FreePorts(1)}"])));
        using var stop = new CancellationTokenSource();
        var writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            using var timer = new PeriodicTimer(WritePause);
            while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync(token))
                await PersistAsync(writer + (Writers * Random.Shared.Next(actors / Writers)), count: 1);
        }));
        var (clock, stopped) = (Stopwatch.StartNew(), TimeSpan.Zero);
        var copied = await new RaftPersistenceImport
        {
            Journal = FormerSql.Journal,
            SnapshotStore = FormerSql.SnapshotStore,
            Events = SystemOf(host).ReadJournalFor<ICurrentAllEventsQuery>(FormerSql.Query),
            PersistenceIds = [],
            Cutover = async _ =>
            {
                stopped = clock.Elapsed;
                await stop.CancelAsync();
                await writing;
                await using var database = new NpgsqlConnection(connection);
                return (await SqlJournalTables.SummarizeAsync(database)).Select(row => new ActorSummary
                {
                    PersistenceId = row.Id,
                    HighestSequenceNr = row.Highest,
                    DeletedTo = row.DeletedTo,
                    SnapshotTimestamp = row.Snapshot,
                });
            },
        }.RunAsync(SystemOf(host), token);
        Console.WriteLine(Machine.Description);
        Console.WriteLine(FormattableString.Invariant(
            $"{copied:#,0} events of {actors:#,0} actors: {stopped.TotalSeconds:0} s while the service ran, and ")
            + FormattableString.Invariant($"{(clock.Elapsed - stopped).TotalSeconds:0.0} s while it was stopped"));
        await Task.WhenAll(host.StopAsync(token), former.StopAsync(token));
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("benchmark", configure);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    /// <summary>Persists a number of events, answers, and stops.</summary>
    private sealed class Entity(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            PersistAll(Enumerable.Repeat(Load.Payload, (int)message), _ => { });
            DeferAsync(message, _ =>
            {
                Sender.Tell(LastSequenceNr);
                Context.Stop(Self);
            });
        }
    }
}
