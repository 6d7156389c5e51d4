using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Host.Commands;
using Raft.Host.Hosting;
using Xunit;

namespace Raft.Host.Tests.Hosting;

/// <summary>The program starts its node as a service does, and still reads its configuration as the releases did.</summary>
public sealed class NodeHostTests : IDisposable
{
    private readonly TempFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_node_on_a_free_port_is_a_group_of_WithRaft_and_ignores_the_section_of_another()
    {
        await using var node = Prepare("raft.group = \"a.b\"\nraft.groups.other.pre-vote = off");

        await node.StartAsync(new() { Members = [$"{node.Self}"] });

        Assert.Same(node.Group, RaftGroups.Get(node.System).GetGroup("a.b"));
        Assert.Equal([node.Self], node.Group.Settings.Members);
        Assert.Equal(node.Data.Folder, node.Group.Settings.ApplyMarkerFolder);
    }

    [Fact]
    public async Task A_wrong_setting_is_refused_without_the_name_of_the_only_group()
    {
        await using var node = Prepare("");

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => node.StartAsync());

        Assert.StartsWith("raft.members is empty", refusal.Message, StringComparison.Ordinal);
    }

    private NodeHost Prepare(string hocon)
    {
        var options = BenchNode.Options(_data.Path, 1);
        return NodeHost.Prepare(options with { Overrides = $"{options.Overrides}\n{hocon}" });
    }
}
