using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Orders = Seats.Domain.SeatPlan;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>Groups with Akka.Hosting.</summary>
internal static class HostingExamples
{
    public static void Configure(AkkaConfigurationBuilder akka)
    {
        akka.WithRaft<Orders>("orders", options =>
        {
            options.NodeId = "n1";
            options.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
        });
    }

    public static async Task RestoreAsync()
    {
        await using var node = await RaftOfflineNode.OpenAsync("shop", "n1", akka => akka.WithSqliteJournal("data/n1"));
        await using var backup = File.OpenRead("shop.backup");
        await node.RestoreAsync(backup, ["n1", "n2", "n3"]);
    }

    public static void Tls(AkkaConfigurationBuilder akka)
    {
        akka.WithRaftTls("/etc/shop/certs").WithRaft<Orders>("orders");
    }

    public static void OneGroup(WebApplicationBuilder builder)
    {
        builder.Services.AddAkka("shop", akka => akka.WithRaftTls("certs").WithRaft("orders", options =>
        {
            options.StateMachine = () => new Orders();
            options.NodeId = "n1";
            options.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
        }));
    }

    public static void Kinds(WebApplicationBuilder builder)
    {
        builder.Services.AddAkka("shop", akka => akka.WithRaftTls("certs").WithRaftGroups(groups =>
        {
            groups.AddKind<Orders>("orders");
            groups.Raft = raft =>
            {
                raft.NodeId = "n1";
                raft.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
            };
        }));
    }

    public static void Routes(WebApplicationBuilder builder, byte[] command)
    {
        builder.Services.AddRaftGroups();
        var app = builder.Build();
        app.MapPost("/orders", ([FromKeyedServices("orders")] IRaftClient client) => client.ProposeAsync(command));

        app.MapRaft("/raft", options => options.RequireTokens = false).RequireAuthorization("operators");
    }

    public static async Task AtRunTimeAsync(ActorSystem system, byte[] command)
    {
        var groups = RaftGroups.Get(system);
        var applied = await groups.GetClient("orders").ProposeAsync(command);

        await groups.CreateAsync("tenant-7", kind: "orders");
        await groups.GetClient("tenant-7").ProposeAsync(command);
    }
}
