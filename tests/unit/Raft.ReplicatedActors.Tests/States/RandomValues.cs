using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Creates values of any type from the edges of their ranges.</summary>
/// <param name="random">The source of chance.</param>
/// <param name="isHostile">Whether it also shares objects and cuts surrogate pairs.</param>
internal sealed class RandomValues(Random random, bool isHostile)
{
    private const int MaxDepth = 5;

    private static readonly DateTime Noon = new DateTime(2030, 7, 1, 12, 0, 0, DateTimeKind.Unspecified).AddTicks(1);

    private static readonly object[] Edges =
    [
        true, false, 0, -1, 7, int.MinValue, long.MaxValue, 9_007_199_254_740_993L, ulong.MaxValue, (byte)0, (byte)255,
        0.0, -0.0, 0.1 + 0.2, double.Epsilon, double.MaxValue, double.NaN, double.NegativeInfinity,
        -0f, 0.1f, float.Epsilon, float.MaxValue, float.NaN, (Half)0.1, Half.MaxValue, Half.NegativeZero, Half.NaN,
        1.50m, 0.000m, decimal.MinValue, 1e-28m, Int128.MinValue, UInt128.MaxValue,
        'a', '\0', '\uFFFD', "", "a", "A", "\t\"\\<é\0", "😀", "\uFFFD", "$id",
        Noon, DateTime.SpecifyKind(Noon, DateTimeKind.Utc), DateTime.SpecifyKind(Noon, DateTimeKind.Local), DateTime.MaxValue,
        new DateTimeOffset(Noon, TimeSpan.FromMinutes(-570)), DateTimeOffset.MinValue, TimeSpan.MinValue, TimeSpan.FromTicks(1),
        DateOnly.MaxValue, TimeOnly.MaxValue, Guid.Empty, Guid.AllBitsSet, new Version(1, 2), new Version(1, 2, 0, 0),
        new Uri("HTTP://Example.com/a b/../%41#x"), new Uri("../a", UriKind.Relative),
        DayOfWeek.Monday, (DayOfWeek)99, FileShare.Read | FileShare.Delete, (FileShare)(-1),
        JsonSerializer.Deserialize<JsonElement>("""{"a":[1.50,null]}"""), JsonSerializer.Deserialize<JsonElement>("null"),
    ];

    private static readonly object[] Cut = ['\uD83D', "a\uD83D", "\uDE00a"];

    private readonly List<object> _created = [];

    public object? Next(Type type, int depth = 0, bool mayBeNull = false)
    {
        var underlying = Nullable.GetUnderlyingType(type);
        if (mayBeNull && (!type.IsValueType || underlying is not null) && (depth > MaxDepth || random.Next(8) == 0)) return null;
        type = underlying ?? type;
        if (isHostile && random.Next(12) == 0 && Pick([.. Cut, .. _created], type) is { } trap) return trap;
        if (Pick(Edges, type) is { } edge) return edge;
        var value = Create(type, depth + 1);
        _created.Add(value);
        return value;
    }

    private static ImmutableArray<T> Immutable<T>(T[] items) => [.. items];

    private static bool Takes(MethodBase method, Array items) =>
        method.GetParameters() is [{ ParameterType: var only }] && only.IsInstanceOfType(items);

    private object? Pick(object[] all, Type type) =>
        Array.FindAll(all, type.IsInstanceOfType) is { Length: > 0 } fitting ? fitting[random.Next(fitting.Length)] : null;

    private object Create(Type type, int depth)
    {
        if (type == typeof(JsonNode)) return new JsonArray(random.Next(), null);
        if (type.IsArray) return Items(type.GetElementType()!, depth);
        if (type.Name is "Memory`1" or "ReadOnlyMemory`1")
            return Activator.CreateInstance(type, [Items(type.GetGenericArguments()[0], depth)])!;
        if (type.IsAssignableTo(typeof(IEnumerable))) return Collection(type, depth);
        if (type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).ToArray() is { Length: > 0 } derived)
            type = derived[random.Next(derived.Length)].DerivedType;

        var constructor = type.GetConstructors().MaxBy(one => one.GetParameters().Length)!;
        var isPair = type.Name == typeof(KeyValuePair<,>).Name;
        var value = constructor.Invoke([.. constructor.GetParameters()
            .Select(one => Next(one.ParameterType, depth, mayBeNull: !isPair || one.Position > 0))]);
        foreach (var property in type.GetProperties().Where(one => one.SetMethod is { IsPublic: true } && random.Next(2) == 0))
            property.SetValue(value, Next(property.PropertyType, depth, mayBeNull: true));
        return value;
    }

    private object Collection(Type type, int depth)
    {
        var arguments = type.GetGenericArguments();
        if (arguments.Length == 2) return Dictionary(type, arguments, depth);
        var items = Items(arguments[0], depth);
        if (type.Name == typeof(ImmutableArray<>).Name)
            return typeof(RandomValues).GetMethod(nameof(Immutable), BindingFlags.NonPublic | BindingFlags.Static)!
                .MakeGenericMethod(arguments).Invoke(null, [items])!;
        Type[] classes = [typeof(List<>), typeof(HashSet<>), typeof(Queue<>), typeof(Stack<>), typeof(ImmutableList<>)];
        var fitting = classes.Select(one => one.MakeGenericType(arguments)).Where(type.IsAssignableFrom).ToArray();
        return From(type.IsInterface ? fitting[random.Next(fitting.Length)] : type, items);
    }

    /// <summary>An entry is removed in between, which leaves a gap in a hash table.</summary>
    private object Dictionary(Type type, Type[] arguments, int depth)
    {
        var all = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(arguments))!;
        void Add(object? key)
        {
            // JSON refuses such a key.
            if (key is not (null or double.NaN or double.NegativeInfinity)) all[key] = Next(arguments[1], depth, mayBeNull: true);
        }

        foreach (var key in Items(arguments[0], depth)) Add(key);
        if (all.Count > 1) all.Remove(all.Keys.Cast<object>().First());
        Add(Next(arguments[0], depth));
        if (type.IsInstanceOfType(all)) return all;
        var pairs = Array.CreateInstance(typeof(KeyValuePair<,>).MakeGenericType(arguments), all.Count);
        all.CopyTo(pairs, 0);
        return type.Name.StartsWith("Immutable", StringComparison.Ordinal)
            ? From(type, pairs)
            : Activator.CreateInstance(type, all)!;
    }

    private static object From(Type type, Array items) =>
        type.GetConstructors().FirstOrDefault(one => Takes(one, items))?.Invoke([items])
        ?? type.Assembly.GetType($"{type.Namespace}.{type.Name.Split('`')[0]}")!.GetMethods()
            .Where(one => one.Name == "CreateRange").Select(one => one.MakeGenericMethod(type.GetGenericArguments()))
            .First(one => Takes(one, items)).Invoke(null, [items])!;

    private Array Items(Type type, int depth)
    {
        var items = Array.CreateInstance(type, depth > MaxDepth ? 0 : random.Next(4));
        for (var i = 0; i < items.Length; i++) items.SetValue(Next(type, depth, mayBeNull: true), i);
        return items;
    }
}
