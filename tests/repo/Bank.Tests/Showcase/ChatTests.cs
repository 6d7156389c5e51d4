using Raft.ReplicatedActors;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Showcase.Chat;
using Xunit;

namespace Showcase.Tests;

public sealed class ChatTests
{
    [Fact]
    public async Task A_room_publishes_every_line_and_keeps_the_newest()
    {
        var context = new ActorContext("general");
        var room = new Room { Context = context };
        Said[] lines = [.. Enumerable.Range(0, Room.MaxRecent + 1).Select(i => new Said("ann", $"{i}", context.UtcNow))];

        foreach (var line in lines) await room.Say(line.Name, line.Text);

        Assert.Equal(lines.Select(line => new PublishEvent(line)), context.Actions);
        Assert.Equal(lines[1..], await room.GetRecent());
    }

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
        room.Recent.SequenceEqual(room.Recent.DistinctBy(said => said.Text).OrderBy(said => said.At));
}
