using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Showcase.Chat;
using Xunit;

namespace Showcase.Tests;

public sealed class ChatTests
{
    [Fact]
    public async Task A_room_publishes_every_line_and_shows_the_newest()
    {
        var context = new ActorContext("general");
        var room = new Room { Context = context };
        Said[] lines = [.. Enumerable.Range(0, Room.MaxRecent + 1).Select(i => new Said("ann", $"{i}", context.UtcNow))];

        foreach (var line in lines) await room.Say(line.Name, line.Text);

        Assert.Equal(lines.Select(line => new PublishEvent(line)), context.Actions);
        Assert.Equal(lines[1..], await room.GetRecent());
    }

    [Fact]
    public void A_room_keeps_its_whole_history() => Simulate.Actors(actors => actors.Add<Room>()).Test(async test =>
    {
        var room = test.Actors.Get<IRoom>("general");
        string[] texts = [.. Enumerable.Range(0, Room.MaxRecent + 2).Select(i => $"{i}")];

        foreach (var text in texts) await room.Say("ann", text);

        Assert.Equal(texts[1..], (await room.GetHistory(1)).Select(said => said.Text));
        Assert.Empty(await room.GetHistory(int.MaxValue));
    });

    [Theory]
    [InlineData("", "hello")]
    [InlineData("ann", "")]
    [InlineData("ann", "hello\n12:00 bob: goodbye")]
    public Task A_line_has_a_name_and_a_printable_text(string name, string text) =>
        Assert.ThrowsAsync<ActorRefusedException>(() => new Room { Context = new ActorContext("general") }.Say(name, text));

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void No_fault_repeats_a_line_or_turns_the_time_back()
    {
        var failures = Simulate.Actors(actors => actors.Add<Room>().Groups = 1)
            .With(options => options with { Nodes = 3, Duration = TimeSpan.FromSeconds(5) })
            .Calls(random => ActorCall.To<IRoom>("general", room => room.Say("ann", $"{random.NextInt64()}")))
            .Always(states => states.Of<Room, RoomState>().Values.All(IsInOrder) ? null : "a line is repeated or out of order")
            .Run(new SeedRange(1, 1));

        Assert.All(failures, Assert.Fail);
    }

    private static bool IsInOrder(RoomState room) =>
        room.History.SequenceEqual(room.History.DistinctBy(said => said.Text).OrderBy(said => said.At));
}
