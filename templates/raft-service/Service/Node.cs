using Akka.Hosting;
using Raft.Actors.AspNetCore;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines;

namespace RaftApp;

using StockClient = RaftClient<ChangeStock, ChangeResult, GetCount, long>;

/// <summary>One node of the service. Every node accepts every request.</summary>
internal static class Node
{
    public static WebApplication Build(WebApplicationBuilder builder, NodeSettings node)
    {
        builder.WebHost.UseUrls(node.Http);
        builder.Services.AddAkka(NodeSettings.SystemName, akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .WithSqliteJournal(node.Folder)
            .WithRaftTls(node.Certs, tls => tls.CreateCertificates = node.CreatesCerts)
            .WithRaft<Stock>("stock", options =>
            {
                options.NodeId = node.Id;
                options.Members = node.Members;
            }));
        builder.Services.AddRaftGroups();
        builder.Services.AddSingleton(services =>
            new StockClient(services.GetRequiredService<IRaftClient>(), new JsonRaftCodec(StockJson.Default)));
        builder.Services.AddRaftProblemDetails();
        builder.Services.AddHealthChecks();

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapRaft("/raft", options =>
        {
            (options.AllGroups, options.Diagnostics) = (true, true);
            (options.Token, options.LoopbackOnly) = (node.OperatorToken, node.OperatorToken is null);
        });
        app.MapRaftHealthChecks();
        app.MapGet("/stock/{item}", async (string item, StockClient stock) =>
            (await stock.QueryAsync(new GetCount(item))).Answer);
        app.MapPost("/stock/{item}", async (string item, int by, HttpRequest request, StockClient stock) =>
        {
            var result = (await stock.ProposeAsync(new ChangeStock(item, by), request.GetIdempotencyKey())).Result;
            return result.Accepted ? Results.Ok(result) : Results.Conflict(result);
        });
        return app;
    }
}
