using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>Equal arguments have the same bytes in every process, although their hashes differ.</summary>
public sealed class HashOrderTests
{
    private static readonly StateCodec Codec = StateCodec.Of(new ReplicatedActorsOptions().Add<Account>().ToCatalog().Codec);
    private static readonly string[] Keys = [.. "hgfedcba".Select(letter => $"{letter}")];
    private static readonly string Sorted = string.Join(',', Keys.Reverse().Select(key => $"\"{key}\""));

    [Fact]
    public void A_set_is_written_in_the_order_of_its_elements()
    {
        Assert.Equal($"[{Sorted}]", Written(Keys.ToImmutableHashSet()));
        Assert.Equal($"[{Sorted}]", Written(Keys.ToFrozenSet()));
        Assert.Equal($"[{Sorted}]", Written<IEnumerable<string>>(Keys.ToImmutableHashSet()));
    }

    [Fact]
    public void A_dictionary_is_written_in_the_order_of_its_keys()
    {
        var sorted = Written(Keys.Reverse().ToDictionary(key => key));

        Assert.Equal(sorted, Written(Keys.ToImmutableDictionary(key => key)));
        Assert.Equal(sorted, Written(new ConcurrentDictionary<string, string>(Keys.ToDictionary(key => key))));
    }

    [Fact]
    public void Sets_within_each_other_are_sorted_and_keep_their_comparers()
    {
        var inner = Keys.ToImmutableHashSet(StringComparer.OrdinalIgnoreCase);
        var (outer, tabs) = (Keys.ToImmutableDictionary(key => key, _ => inner, inner.KeyComparer), new string('\t', 5));

        var entries = string.Join(',', Keys.Reverse().Select(key => $"\"{key}\":[{tabs}{Sorted}]"));
        Assert.Equal($"[{{{tabs}{entries}}},{{}},{{{tabs}{entries}}}]", Written(new[] { outer, [], outer }));
    }

    [Fact]
    public void A_collection_with_an_order_of_its_own_keeps_it()
    {
        Assert.Equal(Written(Keys), Written(Keys.ToHashSet()));
        Assert.Equal("[9,10]", Written(ImmutableSortedSet.Create(10, 9)));
    }

    [Fact]
    public void A_list_behind_an_interface_of_sets_and_lists_is_neither_sorted_nor_marked_as_a_set()
    {
        Assert.Equal("[2,1,1]", Written<ICollection<int>>([2, 1, 1]));
        Assert.Equal("[2,1,1]", Written<ICollection<int>>(ImmutableList.Create(2, 1, 1)));
    }

    private static string Written<T>(T arguments) =>
        Encoding.UTF8.GetString(Codec.WriteShared(arguments, WrittenAs.Arguments).Span);
}
