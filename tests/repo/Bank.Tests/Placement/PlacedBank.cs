using Akka.Hosting;
using Bank.Domain;
using Bank.Hosting;
using Bank.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors.Hosting;

namespace Bank.Tests.Placement;

/// <summary>A process with the bank's actors and routes, and with placement.</summary>
internal static class PlacedBank
{
    /// <summary>Make the assembly run this service, and log what its nodes do.</summary>
    public static readonly string[] Arguments =
        ["--placed", "true", "--Logging:LogLevel:Akka", "Information", "--Logging:LogLevel:Raft", "Information"];

    public static async Task RunAsync(WebApplicationBuilder builder)
    {
        var (settings, self, data) = (builder.Configuration, builder.Configuration["node"]!, builder.Configuration["Data"]!);
        builder.WebHost.UseUrls(settings[$"Nodes:{self}:Http"]!);
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning)
            .AddSimpleConsole(log => (log.SingleLine, log.TimestampFormat) = (true, "HH:mm:ss.fff "));
        builder.Services.AddReplicatedActors().AddRaftGroups().AddRaftProblemDetails().AddHealthChecks();
        builder.Services.AddAkka("bank", akka => akka
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
            .WithSqliteJournal(Path.Combine(data, self))
            .WithRaftTls(Path.Combine(data, "certs"), tls => tls.CreateCertificates = true)
            .WithReplicatedActors("bank", actors =>
            {
                // With fewer groups, splits alone could balance six processes, and no replica would move.
                (actors.Groups, actors.Version, actors.SplitAfter) = (4, 2, TimeSpan.Zero);
                actors.Add<Account>().Add<Register>().Deliver<Receipt>(new Receipts(Path.Combine(data, "receipts")).SaveAsync);
                actors.Raft = raft =>
                {
                    (raft.NodeId, raft.Placement, raft.MinFreeSpace) = (self, true, 0);
                    raft.Members = [.. settings.GetSection("Nodes").GetChildren().Select(node => $"{node.Key}={node["Raft"]}")];
                };
            }));

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapAccounts();
        app.MapGet("/api/placement", (RaftGroups groups) => groups.Placement!.GetStatusAsync());
        app.MapPut("/api/drained/{node}", (string node, RaftGroups groups) => groups.Placement!.DrainAsync(new NodeId(node)));
        await app.RunAsync();
    }
}
