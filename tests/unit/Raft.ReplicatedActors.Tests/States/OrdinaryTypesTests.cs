using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.States;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>What is read is what was written, and db5aba17's codec and this one read each other's bytes.</summary>
public sealed partial class OrdinaryTypesTests
{
    private static readonly JsonRaftCodec Plain = new(JsonSerializerOptions.Default);
    private static readonly StateCodec Codec = StateCodec.Of(Plain);
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;
    private static readonly int[] Numbers = [1, 2, 3];
    private static readonly string[] Names = ["a", "B"];

    [Fact]
    public void Stacks_and_queues_keep_their_order()
    {
        Assert.Equal([3, 2, 1], Copy(new Stack<int>(Numbers)));
        Assert.Equal([3, 2, 1], Copy(new ConcurrentStack<int>(Numbers)));
        Assert.Equal([3, 2, 1], Copy(ImmutableStack.Create(Numbers)).ToArray());
        Assert.Equal([3, 2, 1], Copy<IImmutableStack<int>>(ImmutableStack.Create(Numbers)).ToArray());
        Assert.Equal(Numbers, Copy(new Queue<int>(Numbers)));
        Assert.Equal(Numbers, Copy(ImmutableQueue.Create(Numbers)));
        Assert.Equal(3, Read<Stack<int>>(Codec, Plain.Write(new Stack<int>(Numbers))).Peek());
    }

    [Fact]
    public void Dictionaries_keep_their_comparers()
    {
        var all = Names.ToDictionary(name => name, _ => 1, AnyCase);
        Finds(all);
        Finds<IDictionary<string, int>>(all);
        Finds<IReadOnlyDictionary<string, int>>(all.AsReadOnly());
        Finds(all.AsReadOnly());
        Finds(all.ToFrozenDictionary(AnyCase));
        Finds(all.ToImmutableDictionary(AnyCase));
        Finds(all.ToImmutableSortedDictionary(AnyCase));
        Finds<IImmutableDictionary<string, int>>(all.ToImmutableSortedDictionary(AnyCase));
        Finds(new SortedDictionary<string, int>(all, AnyCase));
        Finds(new SortedList<string, int>(all, AnyCase));
        Finds(new OrderedDictionary<string, int>(all, AnyCase));
        Finds(new ConcurrentDictionary<string, int>(all, AnyCase));
        Assert.Same(StringComparer.Ordinal, Copy(new SortedDictionary<string, int>(StringComparer.Ordinal)).Comparer);
        Assert.IsType<SortedDictionary<int, int>>(Copy<IDictionary<int, int>>(new SortedDictionary<int, int> { [1] = 1 }));

        static void Finds<T>(T dictionary)
            where T : IEnumerable<KeyValuePair<string, int>> =>
            Assert.Equal(1, ((IReadOnlyDictionary<string, int>)Copy(new[] { default, dictionary })[1]!)["b"]);
    }

    [Fact]
    public void Sets_keep_their_comparers()
    {
        var all = Names.ToHashSet(AnyCase);
        Finds(all);
        Finds<ISet<string>>(all);
        Finds<ICollection<string>>(all);
        Finds<IReadOnlySet<string>>(all);
        Finds(new ReadOnlySet<string>(all));
        Finds(all.ToFrozenSet(AnyCase));
        Finds(all.ToImmutableHashSet(AnyCase));
        Finds(all.ToImmutableSortedSet(AnyCase));
        Finds<IImmutableSet<string>>(all.ToImmutableSortedSet(AnyCase));
        Finds(new SortedSet<string>(all, AnyCase));

        static void Finds<T>(T set)
            where T : IEnumerable<string>
        {
            var outer = Copy(new Dictionary<string, T>(AnyCase) { ["tab\t"] = set });
            Assert.True(((ICollection<string>)outer["TAB\t"]).Contains("b"), typeof(T).Name);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_state_of_ordinary_types_survives(bool isGenerated)
    {
        var plain = isGenerated ? new JsonRaftCodec(EverythingJson.Default) : Plain;
        StoredJson.Require(plain, [typeof(Everything)]);
        var state = new Everything(new(AnyCase) { ["Ann"] = 1 })
        {
            Pair = (7, new Line("seven")),
            Fixed = Numbers.AsReadOnly(),
            Ratio = double.NaN,
            Undo = new(Numbers),
        };
        state.Lines.Add(new Line("one"));
        state.Tags.Clear();
        state.Tags.Add("New");

        var copy = Copy(state, StateCodec.Of(plain));

        Assert.Equal((1, state.Pair, double.NaN, 3), (copy.Scores["ANN"], copy.Pair, copy.Ratio, copy.Undo.Peek()));
        Assert.Equal(Numbers, copy.Fixed);
        Assert.Equal(state.Lines, copy.Lines);
        Assert.Equal((1, true), (copy.Tags.Count, copy.Tags.Contains("NEW")));
    }

    [Fact]
    public void A_protobuf_message_is_kept_with_its_repeated_fields()
    {
        var list = new Google.Protobuf.WellKnownTypes.FieldMask { Paths = { "a", "b" } };

        Assert.Equal(list, Storage.Default.Copy(Hold.One(list)).Value);
    }

    [Fact]
    public void The_former_codec_reads_a_message_with_a_comparer_and_wrote_the_same_bytes_for_one_without()
    {
        var marked = Codec.Write(new Dictionary<string, int>(AnyCase) { ["a"] = 1 });
        Assert.Equal("{\t\t\t\t\t\"a\":1}", Encoding.UTF8.GetString(marked.Span));
        Assert.Equal(1, Read<Dictionary<string, int>>(Plain, marked)["a"]);

        var usual = new { Text = "é<", Set = new HashSet<string>(Names, StringComparer.Ordinal), Any = new Line("x") };
        Assert.Equal(Plain.Write(usual).ToArray(), Codec.Write(usual).ToArray());
    }

    [Fact]
    public void A_collection_without_a_stored_comparer_gets_that_of_its_initializer_unless_keys_would_merge()
    {
        Assert.Equal(1, Read<Initialized>(Codec, """{"Scores":{"a":1}}"""u8.ToArray()).Scores["A"]);
        Assert.Equal(2, Read<Initialized>(Codec, """{"Scores":{"a":1,"A":2}}"""u8.ToArray()).Scores.Count);
        Assert.Equal([3, 2, 1], Copy(new Initialized { Descending = { 1, 2, 3 } }).Descending);
    }

    [Fact]
    public void Attributes_of_collections_work_beside_a_comparer()
    {
        var json = "{\"Filled\":[\t\t\t\t\t\"a\"],\"Quoted\":{\"a\":\"1\"},\"More\":2}";

        var read = Read<Attributed>(Codec, Encoding.UTF8.GetBytes(json));

        Assert.Equal(json, Encoding.UTF8.GetString(Codec.WriteState(read, unknown: null).Span));
    }

    [Fact]
    public void Preserved_references_stay()
    {
        var codec = StateCodec.Of(new JsonRaftCodec(
            new JsonSerializerOptions(JsonSerializerOptions.Default) { ReferenceHandler = ReferenceHandler.Preserve }));
        var shared = new Initialized { Scores = { ["a"] = 1 } };

        var copy = Copy(new List<Initialized> { shared, shared }, codec);

        Assert.Same(copy[0], copy[1]);
        Assert.Equal(1, copy[0].Scores["A"]);
    }

    private static T Copy<T>(T value, StateCodec? codec = null)
    {
        codec ??= Codec;
        var bytes = codec.WriteState(value, unknown: null);
        Assert.Equal(bytes.ToArray(), codec.Write(value).ToArray());
        var copy = codec.ReadState<T>(bytes, out var unknown);
        Assert.Null(unknown);
        return copy;
    }

    private static T Read<T>(IRaftCodec codec, ReadOnlyMemory<byte> bytes) => codec.Read<T>(new ReadOnlySequence<byte>(bytes));

    internal sealed record Line(string Text);

    internal sealed record Everything(Dictionary<string, int> Scores)
    {
        public (int Number, Line Line) Pair { get; init; }

        public ReadOnlyCollection<int> Fixed { get; set; } = ReadOnlyCollection<int>.Empty;

        public double Ratio { get; set; }

        public Stack<int> Undo { get; set; } = new();

        public List<Line> Lines { get; } = [];

        public HashSet<string> Tags { get; } = new(AnyCase) { "initial" };
    }

    internal sealed class Initialized
    {
        public Dictionary<string, int> Scores { get; set; } = new(AnyCase);

        public SortedSet<int> Descending { get; set; } = new(Comparer<int>.Create((one, other) => other.CompareTo(one)));
    }

    internal sealed class Attributed
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public HashSet<string> Filled { get; } = new(AnyCase);

        [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        public Dictionary<string, int> Quoted { get; set; } = [];

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    [JsonSerializable(typeof(Everything))]
    internal sealed partial class EverythingJson : JsonSerializerContext;
}
