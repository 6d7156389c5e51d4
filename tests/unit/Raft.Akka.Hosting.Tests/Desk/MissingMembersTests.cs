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

    private IEnumerable<string> Folders => Enumerable.Range(1, 3).Select(number => _root.File($"data/n{number}"));

    private string Advice => $"To begin again without any data, stop all nodes and delete {string.Join(" and ", Folders)}.";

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
        await RunThreeAsync(beginsAlone: true);

        await using (var alone = await StartAsync(environment))
        {
            var line = await _log.WithAsync("n1 waits for n2 and n3: group actors-0 has 3 members");
            var doctor = await alone.Http.GetStringAsync("/raft/api/doctor");

            Assert.Contains("Start n2 and n3", doctor, StringComparison.Ordinal);
            Assert.DoesNotContain("seed", doctor, StringComparison.OrdinalIgnoreCase);
            Assert.All([line, doctor], text => Assert.Equal(isAdvised, text.Contains(Advice, StringComparison.Ordinal)));
            Assert.Single(_log.All, one => one == line);
        }

        foreach (var folder in Folders) Directory.Delete(folder, recursive: true);
        await using var fresh = await StartAsync(environment);
        Assert.Equal(1, await fresh.Actors.Get<ICounter>("a").Add(1));
    }

    [Theory]
    [InlineData("Development", true)]
    [InlineData("Production", false)]
    public async Task A_node_of_three_that_began_together_halts_alone_and_tells_only_a_developer_what_to_delete(
        string environment, bool isAdvised)
    {
        await RunThreeAsync(beginsAlone: false);

        // The start waits for a halted replica as long as a client would.
        await using var alone = await StartAsync(environment, "Client:RequestTimeout=2s");

        var line = await _log.WithAsync("n1 halted: the journal belongs to a cluster of n1, n2, n3");
        Assert.Equal(isAdvised, line.Contains($"nothing was changed. {Advice}", StringComparison.Ordinal));
    }

    private async Task RunThreeAsync(bool beginsAlone)
    {
        var port = RaftProcess.FreePorts(3);
        var members = "Members=" + string.Join(',', Enumerable.Range(0, 3).Select(i => $"n{i + 1}=127.0.0.1:{port + i}"));
        if (beginsAlone)
        {
            await using var sole = await StartAsync("Production");
            await sole.Actors.Get<ICounter>("a").Add(2);
        }

        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(i => StartAsync("Production", $"NodeId=n{i}", members)));
        var group = nodes[0].Get<RaftGroups>().Reach("actors-0");
        await Eventually.TrueAsync(async () => (await group.GetClusterAsync(TimeSpan.FromSeconds(5))).Count(node =>
            node.Status is { IsChangingMembers: false, Members.Count: 3, Learners.Count: 0 }) == 3);
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
    }

    private Task<Service> StartAsync(string environment, params string[] settings)
    {
        var builder = Service.Builder(_root, environment, settings);
        if (!settings.Any(one => one.StartsWith("NodeId", StringComparison.Ordinal))) builder.Logging.AddProvider(_log);
        return Service.StartAsync(builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>())).Build());
    }
}
