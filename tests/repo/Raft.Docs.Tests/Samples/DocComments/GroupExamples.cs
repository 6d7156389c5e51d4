using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>Groups without Akka.Hosting.</summary>
internal static class GroupExamples
{
    public static void Configure(Config application)
    {
        var system = ActorSystem.Create("raft", application.WithFallback(RaftConfig.Reference));
    }

    public static async Task StartAsync(Config application)
    {
        var config = application.WithFallback(RaftConfig.Reference);
        var system = ActorSystem.Create("raft", config);
        var group = RaftGroup.Start(system, new RaftSettings(system.Settings.Config), () => new KeyValueStore());
        await using var client = group.CreateClient();
    }

    public static async Task StartAGatewayAsync(Config application)
    {
        var system = ActorSystem.Create("raft", application.WithFallback(RaftConfig.Reference));   // no journal
        var gateway = new RaftGateway(system, new NodeDirectory(RaftMember.ParseList("n1=10.0.0.1:4053")));
        await using var client = gateway.CreateClient();
    }

    public static void MoveANode()
    {
        var directory = new NodeDirectory(RaftMember.ParseList("n1=10.0.0.1:4053,n2=10.0.0.2:4053"));
        directory.Put(RaftMember.Parse("n2=10.0.0.7:4053"));
    }
}
