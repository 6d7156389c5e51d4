using Microsoft.Data.Sqlite;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

/// <summary>Random writes go to three groups and to SQLite, and both answer random searches.</summary>
public sealed class SqliteAgreementTests : IDisposable
{
    private static readonly string[] Texts = ["", "a", "a ", "ab", "a\u0001", "A", "b", "é", "日本", "\uD7FF", "10", "9"];
    private static readonly long[] Counts = [long.MinValue, -100, -99, -10, -9, -1, 0, 1, 9, 10, 11, 100, long.MaxValue];
    private static readonly decimal[] Prices = [-10.5m, -10m, -1.05m, -1.0m, -0.5m, -0.05m, 0.00m, 0.05m, 0.5m, 1m, 1.00m, 10m];
    private static readonly double[] Ratios = [double.NegativeInfinity, -1e300, -0.1, -0.0, 0, double.Epsilon, 0.1, 1e300];

    private readonly SqliteConnection _sql = new("Data Source=:memory:");
    private Things<Row> _things = new(groups: 3);
    private Random _random = null!;

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Searches_counts_and_pages_agree_with_SQLite(int seed)
    {
        _random = new Random(seed);
        await _sql.OpenAsync();
        Sql("CREATE TABLE things (name PRIMARY KEY, text, count, price, ratio, date, day, id); CREATE TABLE tags (name, tag)");
        for (var round = 0; round < 24; round++)
        {
            for (var i = 0; i < 12; i++) Write($"{Pick(Texts)}{_random.Next(9)}");
            if (round == 12) _things = _things.Deploy<Row>();
            var (all, day, start) = (_things.All, NextDay(), Pick(Texts));
            await CompareAsync(all.By(row => row.Text), "text", NextText);
            await CompareAsync(all.By(row => row.Count), "count", NextCount);
            await CompareAsync(all.By(row => row.Price), "price", () => Pick(Prices));
            await CompareAsync(all.By(row => row.Ratio), "ratio", () => Pick(Ratios));
            await CompareAsync(all.By(row => row.Date), "date", NextDate);
            await CompareAsync(all.By(row => row.Day), "day", NextDay);
            await CompareAsync(all.By(row => row.Id), "id", NextId);
            await CompareAsync(all.By(row => row.DayAndText).For(day), "text", NextText, "things WHERE day = $0", day);
            await CompareAsync(all.ByEach(row => row.Tags), "tag", () => Pick(Texts), "tags WHERE 1");
            await CompareAsync(
                all.ByEach(row => row.Tags).StartsWith(start), "tag", next: null, "tags WHERE instr(tag, $0) = 1", start);
        }
    }

    public void Dispose() => _sql.Dispose();

    private async Task CompareAsync<TActor, T>(
        IndexQuery<TActor, Row, T> index, string column, Func<T>? next, string from = "things WHERE 1", object? given = null)
    {
        var (low, high) = next is null ? default : (next(), next());
        var (query, condition) = (next is null ? -1 : low is null || high is null ? 0 : _random.Next(8)) switch
        {
            0 => (index.Is(low), "# IS $1"),
            1 => (index.Above(low), "# > $1"),
            2 => (index.AtLeast(low), "# >= $1"),
            3 => (index.Below(low), "# < $1"),
            4 => (index.AtMost(low), "# <= $1"),
            5 => (index.AtLeast(low).Below(high), "# >= $1 AND # < $2"),
            6 => (index.Above(low).Above(high), "# > $1 AND # > $2"),
            _ => (index, "1"),
        };
        (query, var order) = _random.Next(2) == 0 ? (query, "min(#), name") : (query.Descending(), "max(#) DESC, name DESC");
        var select = $"SELECT name FROM {from} AND {condition} GROUP BY name ORDER BY {order}";
        var expected = Sql(select.Replace("#", column, StringComparison.Ordinal), given, low, high);

        var (paged, size) = (new List<string>(), _random.Next(5, 30));
        for (var continuation = ""; continuation is not null;)
        {
            (var items, continuation) = await query.PageAsync(size, continuation);
            paged.AddRange(items.Select(found => found.Name));
        }

        Assert.Equal(expected, paged);
        Assert.Equal(expected.Take(2 * size), await query.Take(2 * size).Select(found => found.Name).ToListAsync());
        Assert.Equal(expected.Count, await query.CountAsync());
    }

    private void Write(string name)
    {
        Sql("DELETE FROM things WHERE name = $0; DELETE FROM tags WHERE name = $0", name);
        if (_random.Next(6) == 0) _things.Delete(name);
        else _things.Change(name, Fill);

        void Fill(Row row)
        {
            (row.Text, row.Count, row.Price, row.Ratio) = (NextText(), NextCount(), Pick(Prices), Pick(Ratios));
            (row.Date, row.Day, row.Id, row.Tags) = (NextDate(), NextDay(), NextId(), _random.GetItems(Texts, _random.Next(4)));
            object?[] values = [name, row.Text, row.Count, row.Price, row.Ratio, row.Date, row.Day, row.Id];
            Sql("INSERT INTO things VALUES ($0, $1, $2, $3, $4, $5, $6, $7)", values);
            foreach (var tag in row.Tags) Sql("INSERT INTO tags VALUES ($0, $1)", name, tag);
        }
    }

    private List<string> Sql(string text, params object?[] values)
    {
        using var command = new SqliteCommand(text, _sql);
        foreach (var (at, value) in values.Index())
            command.Parameters.AddWithValue(
                $"${at}", value is decimal price ? (double)price : (value as DateTimeOffset?)?.UtcTicks ?? value ?? DBNull.Value);
        using var reader = command.ExecuteReader();
        List<string> names = [];
        while (reader.Read()) names.Add(reader.GetString(0));
        return names;
    }

    private T Pick<T>(T[] values) => values[_random.Next(values.Length)];

    private string? NextText() => _random.Next(8) == 0 ? null : Pick(Texts);

    private long? NextCount() => _random.Next(8) == 0 ? null : Pick(Counts);

    private DayOfWeek NextDay() => (DayOfWeek)_random.Next(-1, 3);

    private DateTimeOffset NextDate() => new(2030, 1, 1, _random.Next(4), 0, 0, TimeSpan.FromHours(_random.Next(-2, 3)));

    private Guid NextId() => new((int)Pick(Counts), (short)_random.Next(-1, 1), 0, new byte[8]);

    internal sealed class Row
    {
        [Indexed] public string? Text { get; set; }
        [Indexed] public long? Count { get; set; }
        [Indexed] public decimal Price { get; set; }
        [Indexed] public double Ratio { get; set; }
        [Indexed] public DateTimeOffset Date { get; set; }
        [Indexed] public DayOfWeek Day { get; set; }
        [Indexed] public Guid Id { get; set; }
        [Indexed] public string[] Tags { get; set; } = [];
        [Indexed] public (DayOfWeek, string?) DayAndText => (Day, Text);
    }
}
