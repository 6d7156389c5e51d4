using Microsoft.Extensions.Logging;
using Raft.Actors.Hosting;
using Raft.Hosting.Tests.Hosts;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Desk;

[Trait(Lane.Name, Lane.Soak)]
public sealed class MissingMembersTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _log.Dispose();
        _root.Dispose();
    }

    [Theory]
    [InlineData("Development", true)]
    [InlineData("Production", false)]
    public async Task A_node_that_is_alone_again_names_the_others_and_tells_only_a_developer_what_to_delete(
        string environment, bool isAdvised)
    {
        await RunThreeAsync();
        string[] folders = [.. Enumerable.Range(1, 3).Select(number => _root.File($"data/n{number}"))];
        var advice = $"To begin again without any data, stop all nodes and delete {string.Join(" and ", folders)}.";

        await using (var alone = await StartAsync(environment))
        {
            var line = await _log.WithAsync("n1 waits for n2 and n3: group actors-0 has 3 members");
            var doctor = await alone.Http.GetStringAsync("/raft/api/doctor");

            Assert.Contains("Start n2 and n3", doctor, StringComparison.Ordinal);
            Assert.DoesNotContain("seed", doctor, StringComparison.OrdinalIgnoreCase);
            Assert.All([line, doctor], text => Assert.Equal(isAdvised, text.Contains(advice, StringComparison.Ordinal)));
            Assert.Single(_log.All, one => one == line);
        }

        foreach (var folder in folders) Directory.Delete(folder, recursive: true);
        await using var fresh = await StartAsync(environment);
        Assert.Equal(1, await fresh.Actors.Get<ICounter>("a").Add(1));
    }

    private async Task RunThreeAsync()
    {
        var port = RaftProcess.FreePorts(3);
        var members = "Members=" + string.Join(',', Enumerable.Range(0, 3).Select(i => $"n{i + 1}=127.0.0.1:{port + i}"));
        await using (var sole = await StartAsync("Production")) await sole.Actors.Get<ICounter>("a").Add(2);
        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(i => StartAsync("Production", $"NodeId=n{i}", members)));
        var group = nodes[0].Get<RaftGroups>().Reach("actors-0");
        await Eventually.TrueAsync(async () => (await group.GetClusterAsync(TimeSpan.FromSeconds(5))).Count(node =>
            node.Status is { IsChangingMembers: false, Members.Count: 3, Learners.Count: 0 }) == 3);
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
    }

    private Task<Service> StartAsync(string environment, params string[] settings)
    {
        var builder = Service.Builder(_root, environment, settings);
        if (settings is []) builder.Logging.AddProvider(_log);
        return Service.StartAsync(builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>())).Build());
    }
}
