using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.Watching;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>Clients and watches.</summary>
internal static class ClientExamples
{
    public static async Task OfAGroupAsync(RaftGroup group, byte[] command, byte[] query)
    {
        await using var client = group.CreateClient();
        var applied = await client.ProposeAsync(command);
        var answer = await client.QueryAsync(query);
    }

    public static async Task OfANodeAsync(ActorSystem system, IActorRef node, byte[] command, byte[] query)
    {
        await using var client = RaftClient.Create(system, [node], new ClientSettings(system.Settings.Config));
        var applied = await client.ProposeAsync(command);
        var answer = await client.QueryAsync(query);
    }

    public static async Task WriteAKeyAsync(IRaftClient client)
    {
        var store = new KeyValueClient(client);
        var write = await store.PutAsync("colour", "red"u8.ToArray(), WriteCondition.Absent);
        var read = await store.GetAsync("colour");
    }

    public static async Task WatchAKeyAsync(RaftGroup group, KeyValueClient store)
    {
        var read = await store.GetAsync("colour");
        await foreach (var change in group.Changes.WatchTopic("colour", new ChangePosition(new LogIndex(read.Index))))
            Console.WriteLine(change.Value is null ? "deleted" : "set");
    }

    public static async Task WatchRolesAsync(RaftGroup group, CancellationToken cancellationToken)
    {
        await foreach (var change in group.Monitor.WatchAsync(cancellationToken))
        {
            if (change is NodeTransition transition) Console.WriteLine(transition.Text);
        }
    }
}
