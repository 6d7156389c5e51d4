using System.Net;
using System.Net.Sockets;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Releases.Hosts;

/// <summary>A service with all that can be embedded: a group, groups that are created at run time, and actors.</summary>
internal static class EmbeddedService
{
    /// <summary>The name of the fixed group, and of the kind of the created ones. All are key-value stores.</summary>
    public const string Store = "store";

    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF }
        raft { election-timeout-min = 100ms, election-timeout-max = 200ms, heartbeat-interval = 20ms }
        raft { snapshot-keep-entries = 0, client.request-timeout = 60s }
        """;

    /// <summary>Starts the service with its journal in a folder.</summary>
    public static async Task<WebApplication> StartAsync(
        string folder, Func<Statement, Guid, CancellationToken, Task> deliver, string hocon = "")
    {
        var member = $"n1=127.0.0.1:{FreePort()}";
        void Node(RaftOptions raft) => (raft.NodeId, raft.Members) = ("n1", [member]);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddRaftGroups().AddReplicatedActors();
        builder.Services.AddAkka("service", akka => akka
            .AddHocon($"{Settings}\n{hocon}", HoconAddMode.Prepend)
            .WithSqliteJournal(folder)
            .WithRaft<KeyValueStore>(Store, Node)
            .WithRaftGroups(groups => groups.AddKind<KeyValueStore>(Store).Raft = Node)
            .WithReplicatedActors("bank", actors =>
            {
                actors.Groups = 2;
                actors.Add<Account>().Deliver(deliver).Raft = Node;
            }));
        var app = builder.Build();
        app.MapRaft("", raft =>
            (raft.Group, raft.IsKeyValueStore, raft.AllowChanges, raft.RequireTokens) = (Store, true, true, false));
        await app.StartAsync();
        return app;
    }

    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
