using Raft.Actors.Tables;
using Xunit;

namespace Raft.Actors.Tests.Tables;

/// <summary>The map in sorted pages that holds the rows of a table in memory.</summary>
public sealed class OrderedMapTests
{
    private const int Keys = 2000;

    private readonly OrderedMap<int> _map = new();
    private readonly SortedDictionary<string, int> _model = new(StringComparer.Ordinal);

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, Keys - 1)]
    [InlineData(Keys - 1, 1)]
    [InlineData(777, 1231)]
    public void It_has_what_a_sorted_dictionary_has_in_whatever_order_keys_come_and_go(int addingStep, int removingStep)
    {
        for (var round = 0; round < 2; round++)
        {
            for (var i = 0; i < Keys; i++) Change(i * addingStep, value: i, isChecked: i % 400 == 0);
            for (var i = 0; i < Keys; i++) Change(i * removingStep, value: null, isChecked: i % 400 == 0);
            AssertSame();
        }
    }

    [Fact]
    public void Keys_return_to_the_ranges_of_pages_that_were_emptied()
    {
        var random = new Random(1);
        for (var run = 0; run < 60; run++)
        {
            var (first, count) = (random.Next(Keys), random.Next(600));
            for (var i = 0; i < count; i++) Change(first + i, run % 2 == 0 ? run : null, isChecked: i == 0 && run % 5 == 0);
        }

        AssertSame();
        for (var i = 0; i < Keys; i++) Change(i, value: null, isChecked: false);
        AssertSame();
    }

    [Fact]
    public void Keys_of_any_length_and_any_characters_keep_their_order()
    {
        var random = new Random(1);
        for (var i = 0; i < 10 * Keys; i++)
        {
            var key = random.GetString("\0a\u00FE\u00FF\u0100\uFFFF", random.Next(8));
            Assert.Equal(_model.ContainsKey(key), _map.TryGetValue(ref key, out _));
            if (_model.Remove(key)) _map.Remove(key);
            else _map.Set(key, _model[key] = i, out _);
        }

        Assert.Equal(_model.Select(entry => (entry.Key, entry.Value)), _map.From(""));
    }

    [Fact]
    public void A_key_that_is_found_becomes_the_one_that_the_map_holds()
    {
        var (held, equal) = (KeyOf(1), KeyOf(1));
        _map.Set(held, 1, out _);
        _map.Set(equal, 2, out _);

        Assert.True(_map.TryGetValue(ref equal, out var value));

        Assert.Same(held, equal);
        Assert.Equal(2, value);
    }

    private static string KeyOf(int number) => $"k{number % Keys:0000}";

    private void Change(int number, int? value, bool isChecked)
    {
        var key = KeyOf(number);
        if (value is { } set)
        {
            Assert.Equal((_model.TryGetValue(key, out var expected), expected), (_map.Set(key, set, out var former), former));
            _model[key] = set;
        }
        else
        {
            _map.Remove(key);
            _model.Remove(key);
        }

        if (isChecked) AssertSame();
    }

    private void AssertSame()
    {
        Assert.Equal(_model.Count, _map.Count);
        foreach (var first in new[] { "", KeyOf(128), KeyOf(255) + "x", KeyOf(1500), "z" })
        {
            var below = _model.Keys.Count(key => string.CompareOrdinal(key, first) < 0);
            Assert.True(_model.Keys.Skip(below).SequenceEqual(_map.From(first).Select(row => row.Key)));
            Assert.True(_model.Keys.Take(below).Reverse().SequenceEqual(_map.Before(first).Select(row => row.Key)));
        }

        for (var i = 0; i < Keys; i++)
        {
            var key = KeyOf(i);
            Assert.True((_model.TryGetValue(key, out var expected), expected) == (_map.TryGetValue(ref key, out var held), held));
        }
    }
}
