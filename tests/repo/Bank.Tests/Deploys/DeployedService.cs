using System.Text;
using System.Text.Json;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;

namespace Bank.Tests.Deploys;

/// <summary>A node of a service that has two releases, of which <c>--Release</c> chooses one.</summary>
internal static class DeployedService
{
    public const string Release = "--Release";

    public static Task RunAsync(WebApplicationBuilder builder) =>
        builder.Configuration["Release"] == "1" ? RunAsync<FirstLedger>(builder) : RunAsync<SecondLedger>(builder);

    private static async Task RunAsync<TLedger>(WebApplicationBuilder builder)
        where TLedger : ReplicatedActor
    {
        var (settings, self, data) = (builder.Configuration, builder.Configuration["node"]!, builder.Configuration["Data"]!);
        builder.WebHost.UseUrls(settings[$"Nodes:{self}:Http"]!);
        builder.Services.AddReplicatedActors().AddRaftGroups().AddRaftProblemDetails().AddHealthChecks();
        builder.Services.AddAkka("deploys", akka => akka
            .WithSqliteJournal(Path.Combine(data, self))
            .WithRaftTls(Path.Combine(data, "certs"), tls => tls.CreateCertificates = true)
            .WithReplicatedActors("deploys", actors =>
            {
                (actors.Groups, actors.HandlerTimeout) = (1, TimeSpan.FromSeconds(20));
                actors.Add<TLedger>().Add<Shelf>().Raft = raft =>
                {
                    raft.NodeId = self;
                    raft.Members = [.. settings.GetSection("Nodes").GetChildren().Select(node => $"{node.Key}={node["Raft"]}")];

                    // Which release leads is for the test to say, even on a busy machine.
                    (raft.ElectionTimeoutMin, raft.ElectionTimeoutMax) = (TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(6));
                };
            }));
        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapOpenRaft("/raft", options => (options.Group, options.AllowChanges) = ("deploys-0", true));
        app.MapPost("/{name}/{type}", SendAsync<TLedger>);
        app.MapGet("/{kind}/{name}", async (string kind, string name, ReadConsistency consistency, ActorInspector inspector) =>
            Encoding.UTF8.GetString((await inspector.FindAsync(kind, name, consistency)).State.GetValueOrDefault().Span));
        await app.RunAsync();
    }

    /// <returns>The result, or the type and message of what the actor has thrown.</returns>
    private static async Task<string> SendAsync<TLedger>(
        string name, string type, JsonElement body, HttpRequest request, IActorClient actors)
        where TLedger : ReplicatedActor
    {
        var command = (ICommand)body.Deserialize(Type.GetType($"{typeof(Pay).Namespace}.{type}")!, JsonSerializerOptions.Web)!;
        var key = request.GetIdempotencyKey();
        try
        {
            if (command is Put put) return await actors.Get<Shelf>(name).AskAsync(put, key);
            if (command is Misplace) await actors.Get<Shelf>(name).TellAsync(command, key);
            else await actors.Get<TLedger>(name).TellAsync(command, key);
            return "done";
        }
        catch (Exception e) when (e is ActorRefusedException or ActorFailedException)
        {
            return $"{e.GetType().Name}: {e.Message}";
        }
    }
}
