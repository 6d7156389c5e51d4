using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Links;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.Tests.Hosting;
using Xunit;

namespace Raft.Actors.Tests.Links;

/// <summary>Two services with so many groups that the requests of their clients travel with the RPCs.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class SharedFramesTests
{
    private static readonly string[] Names = [.. Enumerable.Range(0, 8).Select(i => $"g{i}")];

    [Fact]
    public async Task The_link_monitors_turn_shared_frames_on_and_writes_succeed_until_the_batches_are_busy()
    {
        string[] members = [$"n1=127.0.0.1:{TestHost.FreePort()}", $"n2=127.0.0.1:{TestHost.FreePort()}"];
        using IHost n1 = Build("n1", members), n2 = Build("n2", members);
        await Task.WhenAll(n1.StartAsync(), n2.StartAsync());
        RpcBatcher[] batchers = [BatcherOf(n1, to: "n2"), BatcherOf(n2, to: "n1")];

        await Eventually.TrueAsync(() => batchers.All(batcher => batcher.TakesClientMessages));

        await Eventually.TrueAsync(async () =>
            (await Task.WhenAll(Names.SelectMany(_ => new[] { n1, n2 }, WritesWhileBusyAsync))).Contains(true));
        await Task.WhenAll(n1.StopAsync(), n2.StopAsync());

        async Task<bool> WritesWhileBusyAsync(string group, IHost host)
        {
            var store = new KeyValueClient(host.Services.GetRequiredService<RaftGroups>().GetClient(group));
            Assert.Equal(WriteOutcome.Done, (await store.PutAsync("key", new byte[1], WriteCondition.None)).Outcome);
            return batchers.Any(batcher => batcher.IsBusy);
        }
    }

    private static RpcBatcher BatcherOf(IHost host, string to)
    {
        var links = SharedLinks.Of(host.Services.GetRequiredService<ActorSystem>());
        return links.To(links.Known.Single(member => member.Id.Value == to));
    }

    private static IHost Build(string node, string[] members) => TestHost.Build(akka =>
    {
        foreach (var name in Names)
            akka.WithRaft(
                name,
                raft => (raft.NodeId, raft.Members, raft.AllowInMemoryJournal) = (node, [.. members], true),
                _ => new KeyValueStore());
    });
}
