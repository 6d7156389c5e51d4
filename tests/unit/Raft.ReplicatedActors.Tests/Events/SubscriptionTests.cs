using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Events;

/// <summary>Subscriptions to the actors of a running service.</summary>
public sealed class SubscriptionTests
{
    [Fact]
    public async Task A_subscriber_reads_the_state_and_then_gets_what_is_committed_afterwards_by_class_or_interface()
    {
        await using var chat = new Chat();
        var room = (await chat.StartAsync()).Get<Room>("main");
        await room.AskAsync(new SayLine("before"));

        var (lines, position) = await room.ReadAsync(new CountLines());
        var waiting = room.WatchAsync<IRoomEvent>(position, chat.Stop).Take(2).ToArrayAsync();
        await Assert.ThrowsAsync<ActorRefusedException>(() => room.AskAsync(new SayLine("refused", ThenFails: true)));
        await room.AskAsync(new SayLine("after"));
        await room.TellAsync(new CloseRoom());

        var events = await waiting;
        Assert.Equal(1, lines);
        Assert.Equal([new LineSaid("after"), new RoomClosed()], events.Select(next => next.Event));
        Assert.Equal(new LinesCounted(2), (await room.WatchAsync<LinesCounted>(position, chat.Stop).FirstAsync()).Event);
        Assert.Equal(events[1].Position, await room.WatchAsync<object>().GetStartAsync());
        Assert.Equal(
            [new LinesCounted(2), new RoomClosed()],
            await room.WatchAsync<object>(events[0].Position, chat.Stop).Take(2).Select(next => next.Event).ToArrayAsync());
    }

    [Fact]
    public async Task Events_survive_a_snapshot_that_is_read_in_parts_also_those_of_a_deleted_actor()
    {
        var services = new ServiceCollection().AddSingleton<Doorman>();
        using var bank = new Bank(actors => actors.Add<Room>(), decides: true, services: services);
        var (open, closed) = (bank.Actors.Get<Room>("open"), bank.Actors.Get<Room>("closed"));
        var (_, start) = await open.ReadAsync(new CountLines());
        await open.AskAsync(new SayLine("a"));
        await closed.TellAsync(new CloseRoom());

        bank.Restart(partBytes: 7);

        await open.AskAsync(new SayLine("b"));
        Assert.Equal(["a", "b"], await open.WatchAsync<LineSaid>(start).Take(2).Select(next => next.Event.Text).ToArrayAsync());
        Assert.IsType<RoomClosed>((await closed.WatchAsync<IRoomEvent>(EventPosition.Oldest).FirstAsync()).Event);
        Assert.Equal(["open"], await bank.Actors.ListAsync<Room>().ToArrayAsync());
    }

    [Fact]
    public async Task A_subscriber_that_stops_reading_delays_no_writer_and_learns_that_it_fell_behind()
    {
        await using var chat = new Chat { Options = actors => actors.KeptEvents = 4 };
        var room = (await chat.StartAsync()).Get<Room>("main");
        await room.AskAsync(new SayLine("first"));
        await using var slow = room.WatchAsync<LineSaid>(EventPosition.Oldest, chat.Stop).GetAsyncEnumerator();
        Assert.True(await slow.MoveNextAsync());

        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => room.AskAsync(new SayLine($"{i}"))));

        await Assert.ThrowsAsync<EventsLostException>(async () => await slow.MoveNextAsync());
    }

    [Fact]
    public async Task A_client_that_is_no_node_calls_and_watches_on_when_the_leader_stops()
    {
        await using var chat = new Chat(nodes: 3);
        await chat.StartAsync();
        var room = (await chat.ConnectAsync()).Get<Room>("main");
        var (_, start) = await room.ReadAsync(new CountLines());
        var heard = room.WatchAsync<LineSaid>(start, chat.Stop).Take(4).Select(next => next.Event.Text).ToArrayAsync();
        await room.AskAsync(new SayLine("a"));
        await room.AskAsync(new SayLine("b"));

        var group = RaftGroups.Get(chat.Nodes[0].Services.GetRequiredService<ActorSystem>()).GetGroup();
        var leader = await group.GetMembersAsync(TimeSpan.FromSeconds(30));
        await chat.Nodes[leader.NodeId.Value[1] - '1'].StopAsync();

        Assert.Equal(3, await room.AskAsync(new SayLine("c")));
        await room.AskAsync(new SayLine("d"));
        Assert.Equal(["a", "b", "c", "d"], await heard);
    }
}
