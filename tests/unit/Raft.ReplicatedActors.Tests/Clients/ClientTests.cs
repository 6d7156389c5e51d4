using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Reporting;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Clients;

/// <summary>Clients that are not nodes, listing, and the limits of the state.</summary>
public sealed class ClientTests
{
    [Fact]
    public async Task A_client_learns_the_number_of_groups_and_lists_actors_across_groups_and_pages()
    {
        await using var chat = new Chat();
        var node = await chat.StartAsync(groups: 2);
        var client = await chat.ConnectAsync();
        var names = Enumerable.Range(0, 2 * ActorListing.PageSize + 1).Select(i => $"b/{i:000}").ToArray();

        await Task.WhenAll(names.Concat(["a", "c"]).Select(name => client.Get<Room>(name).AskAsync(new SayLine("hello"))));

        Assert.All(await Task.WhenAll(names[..8].Select(name => node.Get<Room>(name).AskAsync(new CountLines()))),
            lines => Assert.Equal(1, lines));
        Assert.Equal(names, await client.ListAsync<Room>("b/").ToArrayAsync());
        Assert.Equal([names[^1], "c"], await node.ListAsync<Room>(after: names[^2]).ToArrayAsync());
        await Assert.ThrowsAsync<NotSupportedException>(() => client.RaiseVersionAsync());
    }

    [Fact]
    public async Task A_client_finds_actors_where_the_nodes_place_them_and_names_a_kind_that_they_lack()
    {
        await using var chat = new Chat
        {
            Options = actors => actors.PlaceBy<Room>(name => name[..name.IndexOf('/', StringComparison.Ordinal)]),
        };
        var node = await chat.StartAsync(groups: 2);
        var client = await chat.ConnectAsync();

        foreach (var name in Enumerable.Range(0, 8).Select(i => $"tenant {i}/lobby"))
        {
            await client.Get<Room>(name).AskAsync(new SayLine(name));
            Assert.Equal(1, await node.Get<Room>(name).AskAsync(new CountLines()));
            var heard = await client.Get<Room>(name).WatchAsync<LineSaid>(EventPosition.Oldest, chat.Stop).FirstAsync();
            Assert.Equal(name, heard.Event.Text);
        }

        await Assert.ThrowsAsync<ActorRefusedException>(() => client.Get<Room>("no tenant").AskAsync(new CountLines()));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => client.Get<Account>("ann").AskAsync(new GetBalance()));
    }

    [Fact]
    public async Task A_node_logs_no_failed_association_with_a_client_but_those_with_other_processes()
    {
        await using var chat = new Chat();
        await chat.StartAsync();
        var host = await chat.HostAsync(
            isNode: false, akka => akka.WithReplicatedActorsClient("rooms", client => client.Contacts = chat.Members));
        await host.Services.GetRequiredService<IActorClient>().Get<Room>("main").AskAsync(new CountLines());
        var client = ((ExtendedActorSystem)host.Services.GetRequiredService<ActorSystem>()).Provider.DefaultAddress;
        var filter = NoiseFilter.Of(chat.Nodes[0].Services.GetRequiredService<ActorSystem>())!;

        LogFilterDecision Judge(Address other) => filter.ShouldKeepMessage(
            new Warning("remoting", typeof(RemoteTransport), $"Association with remote system [{other}] has failed."));

        Assert.Equal((LogFilterDecision.Drop, LogFilterDecision.Keep), (Judge(client), Judge(client.WithPort(1))));
    }

    [Theory]
    [InlineData("rooms", "", null, "There are no contacts")]
    [InlineData("rooms", "127.0.0.1:4053", null, "NAME=HOST:PORT")]
    [InlineData("rooms", "n1=127.0.0.1:4053", "nowhere", "is not HOST:PORT")]
    [InlineData("my rooms", "n1=127.0.0.1:4053", null, "my rooms")]
    public void Wrong_options_of_a_client_are_named(string name, string contact, string? address, string expected)
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "chat");

        var refused = Assert.Throws<RaftConfigurationException>(
            () => akka.WithReplicatedActorsClient(name, client => (client.Contacts, client.Address) = ([contact], address)));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Over_the_quota_only_commands_that_free_space_are_accepted_and_one_state_has_a_limit_of_its_own()
    {
        await using var chat = new Chat
        {
            Raft = raft => raft.MaxStateBytes = 3000,
            Options = actors => (actors.MaxStateBytes, actors.KeptEvents) = (2500, 2),
        };
        var actors = await chat.StartAsync();
        var (large, small) = (actors.Get<Room>("large"), actors.Get<Room>("small"));
        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => large.AskAsync(new SayLine(new string('x', 2500))));
        Assert.Contains("MaxStateBytes", failed.Message, StringComparison.Ordinal);
        await large.AskAsync(new SayLine(new string('x', 2000)));

        await Assert.ThrowsAsync<NoSpaceException>(() => small.AskAsync(new SayLine("a")));
        Assert.Equal(1, await large.AskAsync(new CountLines()));
        await large.TellAsync(new CloseRoom());

        Assert.Equal(1, await small.AskAsync(new SayLine("a")));
    }
}
