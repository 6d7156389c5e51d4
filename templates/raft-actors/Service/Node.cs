using Akka.Hosting;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace RaftApp;

/// <summary>One node of the service. Every node accepts every request.</summary>
internal static class Node
{
    /// <summary>How long a replica that stops may take to hand its data over. Keep stop_grace_period 30 s above it.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(90);

    public static WebApplication Build(WebApplicationBuilder builder, NodeSettings node)
    {
        builder.WebHost.UseUrls(node.Http);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = DrainTime + TimeSpan.FromSeconds(20));
        builder.Services.AddAkka(NodeSettings.SystemName, akka =>
        {
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
                .WithRaftTls(node.Certs, tls => tls.CreateCertificates = node.CreatesCerts);
            if (node.Discovery is { } name) akka.WithRaftDiscovery(name).WithSqliteJournalOfReplica(node.Folder);
            else akka.WithSqliteJournal(node.Folder);
            akka.WithReplicatedActors("stock", actors =>
            {
                actors.Add<Stock>();
                actors.Raft = raft =>
                {
                    if (node.Discovery is null) (raft.NodeId, raft.Members) = (node.Id, node.Members);
                    else (raft.BootstrapExpect, raft.Placement, raft.DrainOnStop) = (3, true, DrainTime);
                };
            });
        });
        builder.Services.AddRaftGroups();
        builder.Services.AddReplicatedActors();
        builder.Services.AddRaftProblemDetails();
        builder.Services.AddHealthChecks();

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapRaft("/raft", options =>
        {
            (options.AllGroups, options.Diagnostics, options.Actors) = (true, true, "stock");
            (options.Token, options.LoopbackOnly) = (node.OperatorToken, node.OperatorToken is null);
        });
        app.MapRaftHealthChecks();
        app.MapGet("/stock/{item}", (string item, IActorClient actors) => actors.Get<Stock>(item).AskAsync(new GetCount()));
        app.MapPost("/stock/{item}", async (string item, int by, HttpRequest request, IActorClient actors) =>
        {
            var result = await actors.Get<Stock>(item).AskAsync(new ChangeStock(by), request.GetIdempotencyKey());
            return result.Accepted ? Results.Ok(result) : Results.Conflict(result);
        });
        return app;
    }
}
