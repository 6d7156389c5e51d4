using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

[Trait(Lane.Name, Lane.CI)]
public sealed class GrowthTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly LogLines _log = new();
    private readonly int _port = RaftProcess.FreePorts(3);

    private string Members =>
        "Members=" + string.Join(',', Enumerable.Range(0, 3).Select(i => $"n{i + 1}=127.0.0.1:{_port + i}"));

    public void Dispose()
    {
        _log.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task A_sole_node_grows_to_three_with_its_data()
    {
        await using (var sole = await StartAsync()) await sole.Actors.Get<ICounter>("a").Add(2);

        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(number => StartAsync($"NodeId=n{number}", Members)));
        await using Service n2 = nodes[1], n3 = nodes[2];
        await using (var n1 = nodes[0])
        {
            Assert.Equal(3, await n3.Actors.Get<ICounter>("a").Add(1));
            var group = n1.Get<RaftGroups>().Reach("actors-0");
            await Eventually.TrueAsync(async () => (await group.GetClusterAsync(TimeSpan.FromSeconds(5))).Count(node =>
                node.Status is { IsChangingMembers: false, Members.Count: 3, Learners.Count: 0 }) == 3);
        }

        Assert.Equal(4, await n2.Actors.Get<ICounter>("a").Add(1));
    }

    [Fact]
    public async Task Two_nodes_with_data_say_so_and_keep_it()
    {
        await using (var sole = await StartAsync()) await sole.Actors.Get<ICounter>("a").Add(1);
        string[] ofSecond = ["NodeId=n2", $"Members=n2=127.0.0.1:{_port + 1}"];
        await using (var sole = await StartAsync(ofSecond)) await sole.Actors.Get<ICounter>("a").Add(20);

        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(number => StartAsync($"NodeId=n{number}", Members)));
        await using (Service n1 = nodes[0], n2 = nodes[1], n3 = nodes[2]) await _log.WithAsync("Data is never merged");

        await using Service first = await StartAsync(), second = await StartAsync(ofSecond);
        Assert.Equal((1, 20), (await first.Actors.Get<ICounter>("a").Count(), await second.Actors.Get<ICounter>("a").Count()));
    }

    private Task<Service> StartAsync(params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Logging.AddProvider(_log);
        return Service.StartAsync(builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>())).Build());
    }
}
