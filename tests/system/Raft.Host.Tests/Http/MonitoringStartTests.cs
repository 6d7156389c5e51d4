using Akka.Actor;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Host.Tests.Http;

/// <summary>Whoever looks after an incident sees it, because monitoring does not wait for its first reader.</summary>
public sealed class MonitoringStartTests
{
    [Fact]
    public async Task The_server_of_the_program_monitors_its_group_before_the_first_request()
    {
        await using var node = await TestNode.StartAsync();

        Assert.True(IsMonitored(node));
    }

    [Fact]
    public async Task A_service_monitors_the_group_that_it_maps_before_the_first_request()
    {
        await using var other = await TestNode.StartAsync();
        await using var node = await TestNode.StartAsync(served: _ => other.Group);
        Assert.False(IsMonitored(node));

        await using var service = await TestService.StartAsync(node, app => app.MapOpenRaft());

        Assert.True(IsMonitored(node));
    }

    private static bool IsMonitored(TestNode node)
    {
        var query = new GetActors($"/user/raft-{node.Group.Settings.Group}-monitor", Depth: 0, Limit: 1);
        return ActorTreeReader.Read((ExtendedActorSystem)node.System, query).Actors.Count > 0;
    }
}
