using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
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

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_sole_node_also_grows_if_it_keeps_its_setting_for_placement(bool isPlaced) =>
        A_sole_node_grows_to_three_with_its_data(wasPlaced: isPlaced, isPlaced);

    [Theory]
    [InlineData(false, true)]
    public async Task A_sole_node_grows_to_three_with_its_data(bool wasPlaced, bool isPlaced)
    {
        await using (var sole = await StartAsync(wasPlaced)) await sole.Actors.Get<ICounter>("a").Add(2);

        var nodes = await StartAllAsync(isPlaced);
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
    public Task Two_nodes_with_data_are_not_merged() =>
        Two_nodes_with_data_say_so_serve_nothing_and_keep_it(wasPlaced: false, secondWasPlaced: false, isPlaced: false);

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, true, true)]
    public async Task Two_nodes_with_data_say_so_serve_nothing_and_keep_it(bool wasPlaced, bool secondWasPlaced, bool isPlaced)
    {
        string[] ofSecond = ["NodeId=n2", $"Members=n2=127.0.0.1:{_port + 1}"];
        await using (var sole = await StartAsync(wasPlaced)) await sole.Actors.Get<ICounter>("a").Add(1);
        await using (var sole = await StartAsync(secondWasPlaced, [.. ofSecond, $"Data={_root.File("second")}"]))
            await sole.Actors.Get<ICounter>("a").Add(20);
        Directory.Move(_root.File("second/n2"), _root.File("data/n2"));

        var nodes = await StartAllAsync(isPlaced, "Client:RequestTimeout=3s", "Actors:StartTimeout=1s");
        await using (Service n1 = nodes[0], n2 = nodes[1], n3 = nodes[2])
        {
            await _log.WithAsync("Data is never merged");
            await Assert.ThrowsAnyAsync<RaftClientException>(async () => await n1.Actors.Get<ICounter>("a").Count());
        }

        // The attempt may have begun a system group.
        await using var first = await StartAsync(wasPlaced, "UnusedGroups=system");
        await using var second = await StartAsync(secondWasPlaced, [.. ofSecond, "UnusedGroups=system"]);
        Assert.Equal((1, 20), (await first.Actors.Get<ICounter>("a").Count(), await second.Actors.Get<ICounter>("a").Count()));
    }

    private Task<Service[]> StartAllAsync(bool isPlaced, params string[] settings) =>
        Task.WhenAll(Enumerable.Range(1, 3).Select(number => StartAsync(isPlaced, [$"NodeId=n{number}", Members, .. settings])));

    private Task<Service> StartAsync(bool isPlaced, params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", [$"Placement={isPlaced}", .. settings]);
        builder.Logging.AddProvider(_log);
        return Service.StartAsync(builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>())).Build());
    }
}
