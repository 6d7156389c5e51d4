using System.Collections;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Describes a value field by field, without the contracts of JSON or the library's comparison.</summary>
internal static class Description
{
    /// <summary>All that a program can see of a value, including how many paths lead to each of its items.</summary>
    public static string Of(object? root)
    {
        var paths = new Dictionary<object, int>(ReferenceEqualityComparer.Instance);
        return $"{Text(root)} {string.Join(',', paths.Values.Order())}";

        string Text(object? value)
        {
            if (value is RoundTripTests.Item) paths[value] = paths.GetValueOrDefault(value) + 1;
            return value switch
            {
                null => "null",
                string or char => $"'{string.Join(' ', value.ToString()!.Select(unit => (int)unit))}'",
                DateTime or DateTimeOffset or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
                Uri uri => uri.OriginalString,
                JsonElement or JsonNode => JsonSerializer.Serialize(value),
                IFormattable scalar => scalar.ToString(format: null, CultureInfo.InvariantCulture),
                Delegate function => Text(function.DynamicInvoke()),
                bool or Version => value.ToString()!,
                Memory<byte> memory => Text(memory.ToArray()),
                ReadOnlyMemory<int> memory => Text(memory.ToArray()),
                IEnumerable all => $"[{string.Join(", ", InOrder(all, all.Cast<object?>().Select(Text)))}]",
                _ => value.GetType().Name + Text(Fields.Of(value.GetType()).Select(field => field.GetValue(value))),
            };
        }
    }

    /// <summary>These collections enumerate by hash, which differs between processes anyway.</summary>
    private static IEnumerable<string> InOrder(IEnumerable collection, IEnumerable<string> items) =>
        collection.GetType().Name is "ImmutableHashSet`1" or "ImmutableDictionary`2" or "ConcurrentDictionary`2"
            ? items.Order(StringComparer.Ordinal)
            : items;
}
