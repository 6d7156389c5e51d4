using System.Globalization;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Reads;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

/// <summary>What a page with a list needs: several values, both directions, totals and tenants.</summary>
public sealed class ListPageTests
{
    private readonly Things<Ticket> _things = new(groups: 2);

    internal enum Status
    {
        Open,
        Closed,
        Pending,
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pages_of_several_values_are_in_the_order_of_the_index_and_lead_both_ways(bool isDescending)
    {
        Add(10);
        var search = _things.All.By(one => one.Status).In(Status.Pending, Status.Open, Status.Open);

        var (forth, back) = await WalkAsync(isDescending ? search.Descending() : search);

        Assert.Equal(isDescending ? "t8 t5 t2|t9 t6 t3|t0" : "t0 t3 t6|t9 t2 t5|t8", forth);
        Assert.Equal((forth, 7), (back, await search.CountAsync()));
    }

    [Fact]
    public async Task An_actor_with_several_of_the_values_is_on_one_page_in_both_directions()
    {
        Add(10);
        var search = _things.All.ByEach(one => one.Divisors).In(2, 3);

        Assert.Equal(("t0 t2 t4|t6 t8 t3|t9", "t0 t2 t4|t6 t8 t3|t9"), await WalkAsync(search));
        Assert.Equal(7, await search.CountAsync());
    }

    [Fact]
    public void No_values_find_nothing()
    {
        Add(3);

        Assert.Equal("", _things.Find(all => all.By(one => one.Status).In()));
    }

    [Fact]
    public async Task A_page_whose_actors_are_gone_leads_back_to_the_last_one()
    {
        Add(3);
        var first = await _things.All.PageAsync(2);
        _things.Delete("t2");

        var empty = await _things.All.PageAsync(2, first.Continuation);
        var last = await _things.All.PageAsync(2, empty.Previous);

        Assert.Equal((0, 2, null, null), (empty.Items.Count, last.Items.Count, last.Continuation, last.Previous));
    }

    [Fact]
    public async Task A_continuation_of_other_values_or_another_kind_is_refused()
    {
        Add(9);
        var open = await _things.All.By(one => one.Status).In(Status.Open).PageAsync(1);
        var named = await _things.All.PageAsync(1);

        await Assert.ThrowsAsync<ArgumentException>(
            () => _things.All.By(one => one.Status).In(Status.Closed).PageAsync(1, open.Continuation));
        await Assert.ThrowsAsync<ArgumentException>(
            () => _things.Bank.Actors.States<Account, AccountState>().PageAsync(1, named.Continuation));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("-0.0000000000000000000000000001")]
    [InlineData("1200.50")]
    [InlineData("-79228162514264337593543950335")]
    public async Task A_sum_is_exact(string text)
    {
        var price = decimal.Parse(text, CultureInfo.InvariantCulture);
        _things.Change("a", one => (one.Price, one.Weight) = (price, (double)price));
        _things.Change("b", one => (one.Price, one.Weight) = (null, 0));

        Assert.Equal(price, await _things.All.By(one => one.Price).SumAsync());
        Assert.Equal((double)price, await _things.All.By(one => one.Weight).SumAsync());
    }

    [Fact]
    public async Task A_sum_takes_the_last_member_of_a_tuple_within_its_bounds()
    {
        Add(10);

        Assert.Equal(3 + 6 + 9, await _things.All.By(one => one.HoursOfStatus).For(Status.Open).AtLeast(1).SumAsync());
        await Assert.ThrowsAsync<ArgumentException>(() => _things.All.ByEach(one => one.Divisors).SumAsync());
    }

    [Fact]
    public async Task A_small_tenant_is_found_without_passing_the_others()
    {
        var things = new Things<Ticket>();
        for (var i = 0; i < 2500; i++) things.Change($"large/{i}", one => one.Hours = 100 + i);
        for (var i = 0; i < 7; i++) things.Change($"small/{i}", one => one.Hours = i == 6 ? 5000 : i);
        var small = things.Bank.Actors.States<Scripted<Ticket>, Ticket>("small/").By(one => one.Hours);
        var reader = new PageReader(
            things.Store, things.Bank.Catalog, group: 0, new() { Kind = "Thing", Prefix = "small/", Limit = 9, MaxBytes = 9999 });
        var index = things.Bank.Catalog.Shapes.IndexesOf(things.Bank.Catalog.Find("Thing")!).Named("Hours");

        reader.ReadByIndex(index, [KeyRange.WithPrefix(index.Id)]);
        var (forth, back) = await WalkAsync(small.Descending());

        Assert.Equal((7, ""), (reader.Page.States.Count, reader.Page.Rest));
        Assert.Equal("6 5 4|3 2 1|0", forth.Replace("small/", "", StringComparison.Ordinal));
        Assert.Equal((forth, 5015), (back, await small.SumAsync()));
    }

    /// <summary>Returns the pages from the first to the last, and those from the last to the first in the same order.</summary>
    private static async Task<(string Forth, string Back)> WalkAsync<TActor>(StateQuery<TActor, Ticket> search)
    {
        List<SearchPage<TActor, Ticket>> forth = [await search.PageAsync(3)];
        while (forth[^1].Continuation is { } next) forth.Add(await search.PageAsync(3, next));
        List<SearchPage<TActor, Ticket>> back = [forth[^1]];
        while (back[0].Previous is { } previous) back.Insert(0, await search.PageAsync(3, previous));
        Assert.Equal(forth.Select(page => page.Continuation), back.Select(page => page.Continuation));
        return (TextOf(forth), TextOf(back));

        static string TextOf(List<SearchPage<TActor, Ticket>> pages) =>
            string.Join('|', pages.Select(page => string.Join(' ', page.Items.Select(item => item.Name))));
    }

    private void Add(int count)
    {
        for (var i = 0; i < count; i++) _things.Change($"t{i}", one => (one.Hours, one.Status) = (i, (Status)(i % 3)));
    }

    internal sealed class Ticket
    {
        [Indexed] public Status Status { get; set; }
        [Indexed] public int Hours { get; set; }
        [Indexed] public decimal? Price { get; set; }
        [Indexed] public double Weight { get; set; }
        [Indexed] public (Status, int) HoursOfStatus => (Status, Hours);
        [Indexed] public IEnumerable<int> Divisors => Enumerable.Range(2, 2).Where(divisor => Hours % divisor == 0);
    }
}
