using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>The types of .NET that are one number, text or truth value in JSON, and which of them read each other.</summary>
internal static class Scalars
{
    private static readonly JsonSerializerOptions Lenient = new() { NumberHandling = JsonNumberHandling.AllowReadingFromString };

    /// <summary>Journals contain the names.</summary>
    private static readonly Scalar[] All =
    [
        new("bool", typeof(bool), JsonValueKind.True),
        Number<sbyte>("sbyte", sbyte.MinValue, sbyte.MaxValue),
        Number<byte>("byte", 0, byte.MaxValue),
        Number<short>("short", short.MinValue, short.MaxValue),
        Number<ushort>("ushort", 0, ushort.MaxValue),
        Number<int>("int", int.MinValue, int.MaxValue),
        Number<uint>("uint", 0, uint.MaxValue),
        Number<long>("long", long.MinValue, long.MaxValue),
        Number<ulong>("ulong", 0, ulong.MaxValue),
        Number<Int128>("Int128", (double)Int128.MinValue, (double)Int128.MaxValue),
        Number<UInt128>("UInt128", 0, (double)UInt128.MaxValue),
        Number<Half>("Half", -2048, 2048) with { Precision = 1 },
        Number<float>("float", -1e7, 1e7) with { Precision = 2 },
        Number<double>("double", -1e15, 1e15) with { Precision = 3 },
        Number<decimal>("decimal", -1e28, 1e28) with { Precision = 4 },
        Text<string>("string"), Text<char>("char"), Text<Guid>("Guid"), Text<Uri>("Uri"), Text<Version>("Version"),
        Text<DateTime>("DateTime"), Text<DateTimeOffset>("DateTimeOffset"), Text<DateOnly>("DateOnly"),
        Text<TimeOnly>("TimeOnly"), Text<TimeSpan>("TimeSpan"),
        Text<byte[]>("bytes"), Text<Memory<byte>>("bytes"), Text<ReadOnlyMemory<byte>>("bytes"),
    ];

    /// <summary>Returns the name of a type in a shape; null if it is not a scalar.</summary>
    public static string? NameOf(Type type) => Array.Find(All, scalar => scalar.Type == type)?.Name;

    public static bool IsName(string name) => Find(name) is not null;

    public static bool IsValueType(string name) => Find(name)?.Type.IsValueType == true;

    /// <summary>Whether both are numbers, both texts, or both truth values.</summary>
    public static bool AreAlike(string one, string other) => Find(one)?.Json is { } json && json == Find(other)?.Json;

    /// <summary>Whether a type reads all values of another one as they are.</summary>
    public static bool Includes(string wide, string narrow) => wide == narrow || (Find(wide), Find(narrow)) switch
    {
        ({ Name: "string" }, { Json: JsonValueKind.String, Name: not "bytes" }) => true,
        ({ Json: JsonValueKind.Number } outer, { Json: JsonValueKind.Number, Precision: 0 } inner) =>
            outer.Min <= inner.Min && inner.Max <= outer.Max,
        ({ Name: "float" or "double" } outer, { Precision: > 0 } inner) => inner.Precision < outer.Precision,
        _ => false,
    };

    /// <summary>Whether a type reads one value as it is. The text of bytes is only their encoding.</summary>
    public static bool Keeps(string name, string stored, JsonElement value)
    {
        try
        {
            if (Find(name) is not { } scalar || name == "bytes" || stored == "bytes") return false;
            var again = JsonSerializer.SerializeToElement(value.Deserialize(scalar.Type, Lenient), scalar.Type, Lenient);
            return JsonElement.DeepEquals(again, value) || again.ToString() == value.ToString();
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            return false;
        }
    }

    private static Scalar? Find(string name) => Array.Find(All, scalar => scalar.Name == name);

    private static Scalar Number<T>(string name, double min, double max) => new(name, typeof(T), JsonValueKind.Number, min, max);

    private static Scalar Text<T>(string name) => new(name, typeof(T), JsonValueKind.String);

    /// <param name="Name">The name in a shape.</param>
    /// <param name="Type">The type.</param>
    /// <param name="Json">What it is in JSON.</param>
    /// <param name="Min">The lowest integer from which on it has all.</param>
    /// <param name="Max">The highest one.</param>
    /// <param name="Precision">Orders the numbers that have fractions; 0 for integers.</param>
    private sealed record Scalar(string Name, Type Type, JsonValueKind Json, double Min = 0, double Max = 0, int Precision = 0);
}
