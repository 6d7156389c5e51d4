using System.Text;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.AspNetCore;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Postgres;
using Raft.Actors.Remote;
using Raft.Actors.StateMachines.KeyValue;
using Seats.Domain;
using Orders = Seats.Domain.SeatPlan;
using Stock = Raft.Actors.StateMachines.KeyValue.KeyValueStore;

namespace Raft.Docs.Tests.Samples;

/// <summary>How docs/embed.md and the READMEs of the packages start groups.</summary>
internal static class Hosting
{
    public static void OneGroup(WebApplicationBuilder builder, Config journal)
    {
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon(journal, HoconAddMode.Prepend)            // any durable Akka.Persistence journal
            .WithRaftTls("/etc/shop/certs")                     // needed beyond loopback
            .WithRaft<Orders>("orders", options =>
            {
                options.NodeId = "n1";
                options.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
            }));
        builder.Services.AddRaftGroups();

        var app = builder.Build();
        app.MapPost("/orders/{item}", (string item, IRaftClient client) =>
            client.ProposeAsync(Encoding.UTF8.GetBytes(item))); // any node takes it; it is applied once
    }

    public static void InAnAkkaCluster(AkkaConfigurationBuilder akka)
    {
        akka.WithRemoting("10.0.0.1", 4053)
            .WithClustering(new ClusterOptions { Roles = ["shop"], SeedNodes = ["akka.tcp://app@10.0.0.1:4053"] })
            .WithRaft<SeatPlan>("seats", options =>
            {
                options.NodeId = "n1";
                options.BootstrapExpect = 3;
            });
    }

    public static void InPostgreSql(WebApplicationBuilder builder, string connectionString)
    {
        builder.Services.AddAkka("seats", akka => akka
            .WithPostgresJournal(connectionString, journal => journal.Folder = "/data/n1")
            .WithRaft<SeatPlan>("seats", options => options.JournalCluster = "seats"));
    }

    public static void SeveralGroups(AkkaConfigurationBuilder akka)
    {
        static void ThisNode(RaftOptions options)
        {
            options.NodeId = "n1";
            options.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
        }

        akka.WithRaft<Orders>("orders", ThisNode).WithRaft<Stock>("stock", ThisNode);

        akka.WithRaftGroups(groups =>
        {
            groups.AddKind<Orders>("orders");                        // the state machines that such groups can have
            groups.AddKind("store", () => new KeyValueStore());
            groups.Raft = ThisNode;
        });
    }

    public static async Task AtRunTimeAsync(RaftGroups groups, byte[] command)
    {
        await groups.CreateAsync("tenant-7", kind: "orders");        // returns when the group has a leader
        await groups.GetClient("tenant-7").ProposeAsync(command);
        await groups.DropAsync("tenant-7");                          // deletes its data on all nodes
    }

    public static void Routes(WebApplicationBuilder builder)
    {
        builder.Services.AddRaftGroups();           // the groups of WithRaft
        builder.Services.AddHealthChecks();
        builder.Services.AddRaftProblemDetails();   // 503, 429, 504 and 400 for what IRaftClient throws in your own routes

        var app = builder.Build();
        app.UseExceptionHandler();
        app.MapRaft();                              // the dashboard at /raft/, the API at /raft/api
        app.MapRaftHealthChecks();                  // /health/live and /health/ready

        app.MapRaft("/ops/seats", options =>
        {
            options.AllGroups = true;                      // or options.Group = "seats", for only that one
            options.Diagnostics = true;                    // raft doctor, raft actors
            options.AllowChanges = true;                   // transfers, snapshots, members, backups, receipts, failed messages
            options.Hosts.Add("*.example.com");            // host names that browsers use
        }).RequireAuthorization("operators");
    }
}
