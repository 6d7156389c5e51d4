using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Postgres;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>Up to six processes of a service whose tills are placed, in this process. n1 to n3 are its first members.</summary>
internal sealed class Fleet : IAsyncDisposable
{
    /// <summary>Gets the reasons of the health checks.</summary>
    public const string Token = "the-token-of-the-fleet-operators";

    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF, remote.flush-wait-on-shutdown = 10ms }
        raft { bootstrap-delay = 0s, balance-interval = 0s, client.request-timeout = 60s }
        raft { election-timeout-min = 400ms, election-timeout-max = 800ms, heartbeat-interval = 100ms }
        raft { placement-interval = 200ms, min-free-space = 0 }
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("raft-fleet-").FullName;
    private readonly int _firstPort = RaftProcess.FreePorts(6);
    private readonly Dictionary<int, (WebApplication App, Task Closed)> _processes = [];

    /// <summary>Sets more options of the processes that start next.</summary>
    public Action<int, RaftOptions> Options { get; set; } = (_, _) => { };

    /// <summary>The name of their actors.</summary>
    public string Name { get; set; } = "tills";

    /// <summary>The option <c>Groups</c> of their actors; null to leave it unset.</summary>
    public int? Groups { get; set; } = 2;

    /// <summary>Sets more options of their actors.</summary>
    public Action<ReplicatedActorsOptions> Tills { get; set; } = _ => { };

    /// <summary>Adds more services to them.</summary>
    public Action<IServiceCollection> Services { get; set; } = _ => { };

    /// <summary>A further group of their program.</summary>
    public (string Name, Func<IStateMachine> StateMachine)? Group { get; set; }

    /// <summary>A further set of groups, which begins with one.</summary>
    public NamedSet? Set { get; init; }

    /// <summary>Whether they can create groups of the kind <c>store</c>.</summary>
    public bool CreatesGroups { get; init; }

    /// <summary>Whether they use the library's own transport, which takes only the messages of Raft.</summary>
    public bool HasTls { get; init; }

    /// <summary>Whether they sign their logs, which needs <see cref="HasTls"/>.</summary>
    public bool SignsLog { get; init; }

    /// <summary>The PostgreSQL database of their journals; null for SQLite.</summary>
    public string? Database { get; init; }

    /// <summary>Maps more endpoints.</summary>
    public Action<WebApplication> Map { get; init; } = _ => { };

    public RaftGroups this[int number] => ServicesOf(number).GetRequiredService<RaftGroups>();

    public IServiceProvider ServicesOf(int number) => _processes[number].App.Services;

    public IActorClient ActorsOf(int number) => ServicesOf(number).GetRequiredService<IActorClient>();

    public string FolderOf(int number) => Path.Combine(_root, $"n{number}");

    public string MemberOf(int number) => $"n{number}=127.0.0.1:{_firstPort + number - 1}";

    /// <summary>The address of a process, with its API at <c>/raft</c>.</summary>
    public string UrlOf(int number) => _processes[number].App.Urls.Single();

    public Task StartAsync(params int[] numbers) => Task.WhenAll(numbers.Select(number =>
    {
        var (app, closed) = (Build(number), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        app.Services.GetRequiredService<ActorSystem>().RegisterOnTermination(closed.SetResult);
        _processes[number] = (app, closed.Task);
        return app.StartAsync();
    }).ToArray());

    /// <summary>Stops processes, all or some.</summary>
    public async Task StopAsync(params int[] numbers)
    {
        int[] stopped = numbers.Length > 0 ? numbers : [.. _processes.Keys];
        await Task.WhenAll(stopped.Select(number => _processes[number]).ToArray().Select(async process =>
        {
            await process.App.StopAsync();
            await process.App.DisposeAsync();
            await process.Closed;
        }));
        foreach (var number in stopped) _processes.Remove(number);
    }

    /// <summary>Waits until no replica moves, all groups are whole, and the first process that runs sees a condition.</summary>
    public async Task<PlacementStatus> SettlesAsync(Func<PlacementStatus, bool> condition)
    {
        var placement = this[_processes.Keys.Min()].Placement!;
        PlacementStatus? status = null;
        await Eventually.GetAsync(
            async () =>
            {
                try
                {
                    return System.Text.Json.JsonSerializer.Serialize(status = await placement.GetStatusAsync());
                }
                catch (Raft.Actors.Groups.NoAnswerException e)
                {
                    return e.Message;
                }
            },
            _ => status is { Moves: [], Groups.Count: > 0 } && condition(status)
                && status.Groups.All(
                    group => group is { Leader: not null, Problems: [] } && group.Voters.Count == group.Replicas));
        return status!;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_root, recursive: true);
    }

    private WebApplication Build(int number)
    {
        void Configure(RaftOptions raft)
        {
            (raft.NodeId, raft.Placement) = ($"n{number}", true);
            raft.Members = [.. Enumerable.Range(1, 3).Union([number]).Select(MemberOf)];
            Options(number, raft);
        }

        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddRaftGroups().AddReplicatedActors().AddHealthChecks();
        builder.Services.AddAkka("fleet", akka =>
        {
            akka.AddHocon(Settings, HoconAddMode.Append);
            if (Database is null) akka.WithSqliteJournal(FolderOf(number));
            else akka.WithPostgresJournal(Database, journal => journal.Folder = FolderOf(number));
            if (HasTls)
                akka.WithRaftTls(Path.Combine(_root, "certs"), tls => (tls.CreateCertificates, tls.SignLog) = (true, SignsLog));
            if (CreatesGroups) akka.WithRaftGroups(groups => groups.AddKind("store", () => new KeyValueStore()).Raft = Configure);
            if (Group is var (name, machine))
                akka.WithRaft(name, raft =>
                {
                    Configure(raft);
                    raft.StateMachine = machine;
                });
            if (Set is not null) akka.WithRaft(Set, number: 0, Configure);
            akka.WithReplicatedActors(Name, actors =>
            {
                actors.Add<Till>().Raft = Configure;
                if (Groups is { } groups) actors.Groups = groups;
                Tills(actors);
            });
        });
        Services(builder.Services);
        var app = builder.Build();
        app.MapOpenRaft("/raft", options =>
            (options.AllGroups, options.Diagnostics, options.AllowChanges, options.Actors) = (true, true, true, Name));
        app.MapRaft("/guarded", options => (options.AllGroups, options.Token, options.Dashboard) = (true, Token, false));
        app.MapRaftHealthChecks();
        Map(app);
        return app;
    }
}
