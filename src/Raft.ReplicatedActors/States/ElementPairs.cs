using System.Runtime.InteropServices;
using System.Text.Json;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Finds out which elements of a stored list a command kept. An element is the same if it is unchanged, wherever it is now; or if
/// it has the same position and the same first property. Elements that this program can't tell apart keep their order.
/// </summary>
internal static class ElementPairs
{
    /// <summary>Limits the search among elements with the same first property.</summary>
    private const int MaxCandidates = 64;

    /// <summary>The arguments are those of <see cref="UnknownMembers"/>, at one list.</summary>
    /// <returns>All elements. What an element has no counterpart in is undefined.</returns>
    public static IEnumerable<(JsonElement Stored, JsonElement Known, JsonElement Written)> Find(
        JsonElement stored, JsonElement known, JsonElement written, JsonContracts contracts)
    {
        JsonElement[] all = [.. stored.EnumerateArray()];
        JsonElement[] before = [.. known.EnumerateArray()];
        JsonElement[] after = [.. written.EnumerateArray()];
        var origins = Origins(all, before, contracts);
        var predecessors = Predecessors(before, after, contracts);
        JsonElement OriginOf(int old) => origins[old] is { } origin ? all[origin] : default;
        return after.Zip(predecessors, (now, old) => old is { } at ? (OriginOf(at), before[at], now) : (default, default, now))
            .Concat(Unpaired(before, predecessors).Select(old => (OriginOf(old), before[old], default(JsonElement))))
            .Concat(Unpaired(all, origins).Select(origin => (all[origin], default(JsonElement), default(JsonElement))));
    }

    public static bool IsSame(JsonElement one, JsonElement other) =>
        JsonMarshal.GetRawUtf8Value(one).SequenceEqual(JsonMarshal.GetRawUtf8Value(other));

    private static IEnumerable<int> Unpaired(JsonElement[] sources, int?[] pairs) =>
        Enumerable.Range(0, sources.Length).Except(pairs.OfType<int>());

    /// <summary>For each known element the stored one. Reading keeps the positions, except in sets.</summary>
    private static int?[] Origins(JsonElement[] stored, JsonElement[] known, JsonContracts contracts)
    {
        var pairs = new Pairs(stored.Length, known.Length);
        pairs.AtSamePosition(i => Agrees(stored[i], known[i]));
        var byKey = pairs.FreeSources.GroupBy(i => KeyOf(stored[i], contracts)).ToDictionary(key => key.Key, key => key.ToList());
        foreach (var i in pairs.FreeTargets)
        {
            if (!byKey.TryGetValue(KeyOf(known[i], contracts), out var candidates)) continue;
            var at = candidates.FindIndex(0, Math.Min(candidates.Count, MaxCandidates), one => Agrees(stored[one], known[i]));
            if (at < 0) continue;
            pairs.Add(candidates[at], i);
            candidates.RemoveAt(at);
        }

        // This program may write a value differently, such as an enum by its name.
        if (stored.Length == known.Length && pairs.IsInPlace) pairs.AtSamePosition(_ => true);
        return pairs.Sources;
    }

    private static int?[] Predecessors(JsonElement[] known, JsonElement[] written, JsonContracts contracts)
    {
        var pairs = new Pairs(known.Length, written.Length);
        pairs.AtSamePosition(i => IsSame(known[i], written[i]));
        PairBy(element => element.GetRawText());
        PairBy(CollectionHandle.Without);
        pairs.AtSamePosition(i => KeyOf(known[i], contracts) == KeyOf(written[i], contracts));
        return pairs.Sources;

        void PairBy(Func<JsonElement, string> textOf)
        {
            var byText = pairs.FreeSources.GroupBy(i => textOf(known[i]))
                .ToDictionary(text => text.Key, text => new Queue<int>(text));
            foreach (var i in pairs.FreeTargets)
            {
                if (byText.TryGetValue(textOf(written[i]), out var equal) && equal.TryDequeue(out var old)) pairs.Add(old, i);
            }
        }
    }

    /// <summary>Whether the plain values that both have are equal.</summary>
    private static bool Agrees(JsonElement stored, JsonElement known) => stored.ValueKind switch
    {
        var kind when kind != known.ValueKind => false,
        JsonValueKind.Object => stored.EnumerateObject().Take(MaxCandidates)
            .All(member => !known.TryGetProperty(member.Name, out var other) || Agrees(member.Value, other)),
        JsonValueKind.Array => true,
        _ => IsSame(stored, known),
    };

    public static string KeyOf(JsonElement element, JsonContracts contracts) => element.ValueKind == JsonValueKind.Object
        ? element.EnumerateObject().Where(member => !contracts.IsDiscriminator(member.Name) && !member.NameEquals("$id"))
            .Select(member => member.Value.GetRawText())
            .FirstOrDefault(text => CollectionHandle.Parse(text.Trim('"')) is null, "")
        : "";

    /// <summary>Pairs the positions of two lists, each at most once.</summary>
    private sealed class Pairs(int sources, int targets)
    {
        private readonly bool[] _isTaken = new bool[sources];

        /// <summary>For each target its source; null if it has none.</summary>
        public int?[] Sources { get; } = new int?[targets];

        public IEnumerable<int> FreeSources => Enumerable.Range(0, _isTaken.Length).Where(i => !_isTaken[i]);

        public IEnumerable<int> FreeTargets => Enumerable.Range(0, Sources.Length).Where(i => Sources[i] is null);

        public bool IsInPlace => Sources.Index().All(pair => pair.Item is null || pair.Item == pair.Index);

        public void Add(int source, int target) => (Sources[target], _isTaken[source]) = (source, true);

        public void AtSamePosition(Func<int, bool> isPair)
        {
            foreach (var i in FreeTargets.Where(i => i < _isTaken.Length && !_isTaken[i] && isPair(i))) Add(i, i);
        }
    }
}
