using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.Testing.Services;

namespace Raft.Browser.Tests.Cluster;

/// <summary>Four processes of a service whose accounts are placed, in this process.</summary>
/// <param name="zone">The zone of all.</param>
internal sealed class PlacedService(string zone) : IAsyncDisposable
{
    private const int Processes = 4;

    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF, remote.flush-wait-on-shutdown = 10ms }
        raft { bootstrap-delay = 0s, client.request-timeout = 60s, placement-interval = 200ms, min-free-space = 0 }
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("raft-placed-").FullName;
    private readonly int _firstPort = RaftProcess.FreePorts(Processes);
    private WebApplication[] _apps = [];

    /// <summary>The dashboard of n1.</summary>
    public Uri Url => new($"{_apps[0].Urls.Single()}/raft/");

    public IActorClient Actors => _apps[0].Services.GetRequiredService<IActorClient>();

    public Task StartAsync()
    {
        _apps = [.. Enumerable.Range(1, Processes).Select(Build)];
        return Task.WhenAll(_apps.Select(app => app.StartAsync()));
    }

    /// <summary>Stops one of n2 to n4, while all run.</summary>
    public async Task StopAsync(string node)
    {
        await using var stopped = _apps[node[1] - '1'];
        _apps = [.. _apps.Except([stopped])];
        await stopped.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_apps.Select(app => app.StopAsync()));
        foreach (var app in _apps) await app.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    private WebApplication Build(int number)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddRaftGroups().AddReplicatedActors().AddHealthChecks();
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon(Settings, HoconAddMode.Append)
            .WithSqliteJournal(Path.Combine(_root, $"n{number}"))
            .WithReplicatedActors("bank", actors =>
            {
                (actors.Add<Account>().Groups, actors.MaxGroups) = (2, 2);
                actors.Raft = raft =>
                {
                    (raft.NodeId, raft.Placement, raft.Zone) = ($"n{number}", true, zone);
                    raft.Members =
                        [.. Enumerable.Range(1, 3).Union([number]).Select(n => $"n{n}=127.0.0.1:{_firstPort + n - 1}")];
                };
            }));
        var app = builder.Build();
        app.MapOpenRaft("/raft", options => (options.AllGroups, options.AllowChanges, options.Actors) = (true, true, "bank"));
        return app;
    }
}
