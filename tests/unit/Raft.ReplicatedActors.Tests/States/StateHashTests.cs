using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Equal states of a typed state machine have one hash, whatever their processes and restores were.</summary>
public sealed class StateHashTests
{
    private static readonly StateCodec Codec = StateCodec.AfterCommit(new JsonRaftCodec(JsonSerializerOptions.Default));

    [Theory]
    [InlineData("""{"Names":["a","b","c"]}""", """{"Names":["c","a","b"]}""")]
    [InlineData("""{"Prices":{"a":1,"b":2}}""", """{"Prices":{"b":2,"a":1}}""")]
    [InlineData("""{"Prices":{"a":5}}""", """{"Prices":{"a":5.00}}""")]
    [InlineData("""{"At":"2027-01-05T12:00:00+01:00"}""", """{"At":"2027-01-05T06:00:00-05:00"}""")]
    [InlineData("""{"Names":["a"],"OfAnotherBuild":1}""", """{"Names":["a"]}""")]
    public void Order_spelling_time_zones_and_unknown_members_do_not_count(string one, string other) =>
        Assert.Equal(HashOf(one), HashOf(other));

    [Theory]
    [InlineData("""{"Names":["a"]}""", """{"Names":["b"]}""")]
    [InlineData("""{"Prices":{"a":1,"b":2}}""", """{"Prices":{"a":2,"b":1}}""")]
    [InlineData("""{"Seats":[{"Row":1,"Who":"a"},{"Row":2}]}""", """{"Seats":[{"Row":2,"Who":"a"},{"Row":1}]}""")]
    [InlineData("""{"At":"2027-01-05T12:00:00.0000001+00:00"}""", """{"At":"2027-01-05T12:00:00+00:00"}""")]
    public void Each_value_and_its_place_count(string one, string other) => Assert.NotEqual(HashOf(one), HashOf(other));

    [Fact]
    public void A_restored_state_has_the_hash_of_the_original_whatever_is_computed_or_ignored()
    {
        var state = new Shop { Names = { "a", "b", "c" }, Seats = [new(1, "a"), new(2, "b")], Cache = 7 };
        state.Names.Remove("a");
        state.Names.Add("d");

        Assert.Equal(HashOf(Encoding.UTF8.GetString(Codec.WriteState(state, unknown: null).Span)), Of(state));
    }

    [Fact]
    public void A_state_that_code_of_the_program_may_alter_when_it_is_read_has_no_hash() => Assert.Null(Of(new Hooked()));

    [Fact]
    public void The_assembly_of_a_nested_type_is_part_of_the_build() => Assert.NotEqual(
        StateHash.BuildOf(Codec.GraphOf(typeof(List<int>))!, typeof(object)),
        StateHash.BuildOf(Codec.GraphOf(typeof(List<Seat>))!, typeof(object)));

    private static ulong HashOf(string json) => Of(Codec.ReadState<Shop>(Encoding.UTF8.GetBytes(json), out _))!.Value;

    private static ulong? Of<T>(T state) => StateHash.Of(Codec.GraphOf(typeof(T))!, state);

    public sealed record Seat(int Row, string? Who);

    public sealed class Shop
    {
        public HashSet<string> Names { get; } = new(StringComparer.OrdinalIgnoreCase);

        public Dictionary<string, decimal> Prices { get; set; } = [];

        public ImmutableHashSet<Seat> Seats { get; init; } = [];

        public DateTimeOffset At { get; set; }

        [JsonIgnore]
        public int Cache { get; set; }

        public int Computed => Cache + Names.Count;
    }

    public sealed class Hooked : IJsonOnDeserialized
    {
        public List<int>? Items { get; set; }

        public void OnDeserialized() => Items ??= [];
    }
}
