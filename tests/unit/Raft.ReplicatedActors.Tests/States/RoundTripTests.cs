using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Seeded values of many types equal their stored copies, field by field and without the contracts.</summary>
public sealed class RoundTripTests
{
    private const int Seeds = 25;

    internal static readonly Type[] Scalars =
    [
        typeof(bool), typeof(long), typeof(ulong), typeof(double), typeof(float), typeof(Half), typeof(decimal), typeof(Int128),
        typeof(UInt128), typeof(char), typeof(string), typeof(DateTime), typeof(DateTimeOffset), typeof(TimeSpan),
        typeof(DateOnly), typeof(TimeOnly), typeof(Guid), typeof(Version), typeof(Uri), typeof(DayOfWeek), typeof(FileShare),
    ];

    private static readonly Type[] Ordinary =
    [
        .. Scalars.Select(scalar => typeof(Dictionary<,>).MakeGenericType(scalar, scalar)),
        typeof(JsonElement), typeof(JsonNode), typeof(byte[]), typeof(Memory<byte>), typeof(ReadOnlyMemory<int>), typeof(int[][]),
        typeof(Point?), typeof((int, Item?)), typeof(Tuple<Item, Item>), typeof(KeyValuePair<string, Item>), typeof(Order),
        typeof(List<Item>), typeof(LinkedList<Item>), typeof(Stack<Item>), typeof(Queue<Point>), typeof(HashSet<Item>),
        typeof(Collection<Item>), typeof(ReadOnlyCollection<Item>), typeof(ConcurrentQueue<Item>), typeof(SortedSet<int>),
        typeof(IEnumerable<string>), typeof(ICollection<Item>), typeof(IList<Item>), typeof(IReadOnlyCollection<Item>),
        typeof(ImmutableArray<Item>), typeof(ImmutableStack<Item>), typeof(ImmutableQueue<int>), typeof(ImmutableHashSet<Item>),
        typeof(ImmutableDictionary<string, Item>), typeof(SortedDictionary<int, Order>),
        typeof(IReadOnlyDictionary<string, Item>), typeof(ConcurrentDictionary<string, List<int>>),
    ];

    private static readonly Type[] Treacherous =
        [typeof(ChangedStateTests.Doubled), typeof(ChangedStateTests.Audited), typeof(ChangedStateTests.Prefixed)];

    private static readonly Dictionary<string, Storage> Storages = new()
    {
        ["default"] = Storage.Default,
        ["sparse"] = Storage.With(options =>
        {
            options.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault;
            options.PropertyNamingPolicy = options.DictionaryKeyPolicy = JsonNamingPolicy.CamelCase;
            options.Converters.Add(new JsonStringEnumConverter());
        }),
    };

    [Theory]
    [InlineData("default")]
    [InlineData("sparse")]
    public void Ordinary_values_are_kept(string options) => Check(Storages[options], Ordinary, isHostile: false);

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData("default")]
    [InlineData("sparse")]
    public void Any_value_is_kept_or_refused(string options) =>
        Check(Storages[options], [.. Ordinary, .. Treacherous], isHostile: true);

    private static void Check(Storage storage, Type[] types, bool isHostile)
    {
        string[] failures = [.. types.SelectMany(type => Failures(storage, type, isHostile).Take(1))];
        Assert.True(failures.Length == 0, string.Join('\n', failures));
    }

    /// <summary>Every other value is in a type that is always read back, so that a false alarm shows.</summary>
    private static IEnumerable<string> Failures(Storage storage, Type type, bool isHostile)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var root = (seed % 2 == 0 ? typeof(Plain<>) : typeof(Compared<>)).MakeGenericType(type);
            var state = new RandomValues(new Random(seed), isHostile).Next(root);
            string? failure;
            try
            {
                var copy = typeof(Storage).GetMethod(nameof(Storage.Copy))!.MakeGenericMethod(root)
                    .Invoke(storage, BindingFlags.DoNotWrapExceptions, binder: null, [state], culture: null);
                var (before, after) = (Description.Of(state), Description.Of(copy));
                failure = before == after ? null : $"{before} became {after}";
            }
            catch (ActorDefinitionException e)
            {
                failure = isHostile ? null : e.Message;
            }

            if (failure is not null) yield return $"{type}, seed {seed}: {failure}";
        }
    }

    internal sealed record Plain<T>(T First, T Second);

    internal sealed class Compared<T>(T first, T second)
    {
        public T First { get; set => field = value ?? value; } = first;

        public T Second { get; set; } = second;
    }

    internal readonly record struct Point(double X, decimal? Y);

    internal sealed class Item
    {
        public string? Name { get; set; } = "unnamed";

        public int Count { get; set; } = 1;

        public List<byte>? Marks { get; set; } = [1];
    }

    internal sealed record Order(Payment Payment, Order? Previous, IReadOnlyList<Item> Items, int Limit = 5);

    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Gift), "gift")]
    internal abstract record Payment(decimal Amount);

    internal sealed record Card(decimal Amount, DateOnly Expiry) : Payment(Amount);

    internal sealed record Gift(decimal Amount, Item Item) : Payment(Amount);
}
