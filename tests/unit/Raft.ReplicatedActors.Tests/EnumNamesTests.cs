using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>Operators read the enums of a state by their names.</summary>
public sealed class EnumNamesTests
{
    public enum Colour
    {
        Red,
        Green,
    }

    [Flags]
    public enum Sides
    {
        None = 0,
        Left = 1,
        Right = 2,
    }

    [Fact]
    public async Task Enums_have_names_wherever_they_are_and_all_else_stays_as_it_is_stored()
    {
        var things = new Things<Wall>();
        things.Change("a", wall =>
        {
            (wall.Colour, wall.Odd, wall.Sides, wall.Number) = (Colour.Green, (Colour)7, Sides.Left | Sides.Right, 1);
            (wall.Coats, wall.Cover) = (new() { ["top"] = [Colour.Red, null] }, new Paper(Colour.Green));
            wall.History.Add(Colour.Green);
        });

        var actor = await things.Bank.Inspector.FindAsync("Thing", "a");

        var state = JsonElement.Parse(actor.ReadableState!.Value.Span);
        string[] members = ["Colour", "Odd", "Sides", "Number", "Coats", "Cover"];
        Assert.Equal(
            """ "Green" 7 "Left, Right" 1 {"top":["Red",null]} {"$type":"paper","Colour":"Green"}""",
            string.Concat(members.Select(member => $" {state.GetProperty(member).GetRawText()}")));
        Assert.Matches("""^{"\$count":1,"\$bytes":\d+,"\$last":\["Green"\]}$""", state.GetProperty("History").GetRawText());
        Assert.Equal(1, JsonElement.Parse(actor.State!.Value.Span).GetProperty("Colour").GetInt32());
    }

    [Fact]
    public async Task The_results_of_a_search_have_names_with_and_without_a_stored_collection()
    {
        var (walls, doors) = (new Things<Wall>(), new Things<Door>());
        walls.Change("a", wall => wall.History.Add(wall.Colour = Colour.Green));
        doors.Change("a", door => door.Colour = Colour.Green);

        foreach (var bank in (Bank[])[walls.Bank, doors.Bank])
        {
            var found = Assert.Single((await bank.Inspector.States.SearchAsync("Thing", new())).Actors);
            Assert.Equal("Green", JsonElement.Parse(found.ReadableState!.Value.Span).GetProperty("Colour").GetString());
            Assert.Equal(1, JsonElement.Parse(found.State.Span).GetProperty("Colour").GetInt32());
        }
    }

    public sealed class Door
    {
        public Colour Colour { get; set; }
    }

    [JsonDerivedType(typeof(Paper), "paper")]
    public abstract record Cover;

    public sealed record Paper(Colour Colour) : Cover;

    public sealed class Wall
    {
        public Colour Colour { get; set; }

        public Colour Odd { get; set; }

        public Sides Sides { get; set; }

        public int Number { get; set; }

        public Dictionary<string, List<Colour?>> Coats { get; set; } = [];

        public Cover? Cover { get; set; }

        public StoredList<Colour> History { get; set; } = [];
    }
}
