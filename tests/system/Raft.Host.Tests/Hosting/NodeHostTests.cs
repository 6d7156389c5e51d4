using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Host.Commands.Testing;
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

    [Fact]
    public async Task A_node_waits_for_seeds_that_are_joined_in_code_and_prefers_configured_addresses_to_known_ones()
    {
        await using var node = Prepare("raft.members = [\"n1=a.invalid:1\", \"n2=b.invalid:2\"]");
        var system = (ExtendedActorSystem)node.System;
        var (context, own) = (new GroupContext(system), system.Provider.DefaultAddress);
        NodeDirectory DirectoryFor(RaftOptions options) => context.DirectoryFor(new(system.Settings.Config), options);

        Assert.Equal(Discovery.None, DirectoryFor(new()).Discovery);
        Assert.Equal(Discovery.Open, DirectoryFor(new() { JoinedSeedNodes = [own] }).Discovery);
        Assert.Equal(Discovery.AskingSeeds, DirectoryFor(new() { JoinedSeedNodes = [own, own.WithPort(1)] }).Discovery);
        Assert.Equal(
            RaftMember.ParseList($"{node.Self},n2=b.invalid:2,n3=c.invalid:3"),
            DirectoryFor(new() { KnownAddresses = RaftMember.ParseList("n2=old.invalid:2,n3=c.invalid:3") }).Known);
    }

    private NodeHost Prepare(string hocon)
    {
        var options = BenchNode.Options(_data.Path, 1);
        return NodeHost.Prepare(options with { Overrides = $"{options.Overrides}\n{hocon}" });
    }
}
