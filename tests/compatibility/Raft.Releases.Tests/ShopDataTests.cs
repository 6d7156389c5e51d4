using System.Security.Claims;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Releases.Hosts;
using Raft.Releases.Shop;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Typed;
using Xunit;

namespace Raft.Releases.Tests;

/// <summary>What a service of <c>UseRaft</c> stored with a release opens whole, and so do its automatic backups.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class ShopDataTests
{
    /// <summary>It stored no caller with an idempotency key, and its shapes don't say which collections are stacks.</summary>
    private const string Release05 = "5a922eb8";

    private static readonly Doors Open = new(AreOpen: true);
    private static readonly ClaimsPrincipal Bob = new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, "8")], "test"));

    public static IEnumerable<object[]> Folders => FoldersOf("shop", "shop-stores");

    public static IEnumerable<object[]> Handlers => FoldersOf("handlers");

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task A_service_continues_with_all_that_a_release_stored(string release, string kind)
    {
        using var fixture = new Fixture(release, kind);
        var copy = CopyOf(fixture);
        var delivered = copy.Version;
        List<string> facts;

        await using (var shop = await ShopService.StartAsync(fixture.Folder, copy, Open))
        {
            await AssertWholeAsync(fixture, shop);

            // Another shape of the state begins a pass over all orders.
            string[] due = release == Release05
                ? [.. fixture["fact"].Where(words => words[0] == "order").Select(words => words[1])]
                : [ShopJournal.Late];
            await Eventually.TrueAsync(() => due.All(copy.Names.Contains));
            Assert.Equal(due.ToHashSet(), copy.Names.ToHashSet());
            Assert.True(copy.Version > delivered);
            await AssertGoesOnAsync(shop);
            facts = await shop.ReadAsync();
            var groups = shop.Get<RaftGroups>();
            foreach (var name in groups.Names) await groups.GetGroup(name).TakeSnapshotAsync(ShopService.Patience);
        }

        // The second start reads what today's code made of the folder.
        await using var again = await ShopService.StartAsync(fixture.Folder, copy, Open);
        await AssertAnswersAgainAsync(fixture, again);
        Assert.Equal(facts, await again.ReadAsync());
    }

    [Theory]
    [MemberData(nameof(Folders))]
    public async Task The_automatic_backups_of_a_release_restore_its_service(string release, string kind)
    {
        using var fixture = new Fixture(release, kind);
        var (backups, node) = (Path.Combine(fixture.Folder, "backups"), Path.Combine(fixture.Folder, "data", "n1"));
        Directory.Delete(node, recursive: true);

        var restore = await CommandRun.OfAsync("restore", backups, "--data", node, "--members", "n1");

        Assert.True(restore.ExitCode == 0, restore.Error);
        await using var shop = await ShopService.StartAsync(fixture.Folder, CopyOf(fixture), Open);
        await AssertWholeAsync(fixture, shop);
        await AssertGoesOnAsync(shop);
    }

    [Theory]
    [MemberData(nameof(Handlers))]
    public async Task The_half_done_handlers_of_a_release_are_finished_once(string release, string kind)
    {
        using var fixture = new Fixture(release, kind);
        await using var shop = await ShopService.StartAsync(fixture.Folder, new OrderCopy(0), Open);
        var messages = shop.Get<ActorInspector>().Messages;

        Assert.Equal(2, (await messages.ResendAllAsync(new FailedMessageFilter())).Count);

        foreach (var name in fixture["payroll"].Select(words => words[0]))
        {
            await Eventually.TrueAsync(async () => await shop.Actors.Get<IPayroll>(name).Payments() > 0);
            Assert.Equal((name, 111), (name, await shop.Actors.Get<IPurse>(name).Total()));
        }

        await shop.Actors.Get<IPayroll>("keyed").WithIdempotencyKey(IdempotencyKey.Parse("pay")).Pay(true, null, default);
        Assert.Equal(1, await shop.Actors.Get<IPayroll>("keyed").Payments());
        Assert.Empty((await messages.ListAsync()).Messages);
    }

    private static IEnumerable<object[]> FoldersOf(params string[] kinds) =>
        from release in Records.Releases
        from kind in kinds
        where File.Exists(Records.PathOf(release, $"data/{kind}.txt"))
        select new object[] { release, kind };

    private static OrderCopy CopyOf(Fixture fixture) => new(long.Parse(fixture["copy"].Single()[0], provider: null));

    private static async Task AssertWholeAsync(Fixture fixture, ShopService shop)
    {
        await AssertAnswersAgainAsync(fixture, shop);
        AssertLines(fixture["fact"], await shop.ReadAsync());
    }

    /// <summary>A key answers only the caller that was stored with it. The facts show that no repetition has an effect.</summary>
    private static async Task AssertAnswersAgainAsync(Fixture fixture, ShopService shop)
    {
        var owner = fixture.Release == Release05 ? null : ShopService.Ann;
        List<string> answers = [];
        foreach (var half in ShopService.Halves)
            answers.AddRange([.. await shop.OrderAsync(half), await shop.OrderGiftAsync(half, owner)]);
        AssertLines(fixture["answer"], answers);

        foreach (var half in ShopService.Halves)
        {
            // Owners count once the group has applied its keys' lifetime, and the entry of a new key comes after that.
            var order = shop.Actors.Get<IOrder>($"{half}/empty").WithIdempotencyKey(IdempotencyKey.Parse($"{Guid.NewGuid()}"));
            await Assert.ThrowsAsync<ActorRefusedException>(() => order.Place("bob", [], new Card("")));
            foreach (var other in new[] { null, ShopService.Ann, Bob }.Where(user => user != owner))
            {
                var refusal = await Assert.ThrowsAsync<RequestRefusedException>(() => shop.OrderGiftAsync(half, other));
                Assert.Contains("by another caller", refusal.Message, StringComparison.Ordinal);
            }
        }
    }

    /// <summary>The stored states take commands, subscriptions hold, and parked messages arrive in their order.</summary>
    private static async Task AssertGoesOnAsync(ShopService shop)
    {
        await shop.Get<ActorInspector>().Messages.ResendAllAsync(new FailedMessageFilter());
        foreach (var half in ShopService.Halves)
        {
            Assert.Equal(2, await shop.Actors.Get<IOrder>($"{half}/plain").Note("today"));
            Assert.Equal(1, await shop.Actors.Get<IOrder>($"{half}/gift").Note("today"));
            await AssertReceivedAsync(shop.Actors.Get<IWarehouse>(half), half, "today");
            await AssertReceivedAsync(shop.Actors.Get<IWarehouse>($"{half}/gift"), "tea", "grüße 世", half);
        }
    }

    private static async Task AssertReceivedAsync(IWarehouse warehouse, params string[] expected)
    {
        await Eventually.TrueAsync(async () => (await warehouse.Received()).Length >= expected.Length);
        Assert.Equal(expected, await warehouse.Received());
    }

    private static void AssertLines(IEnumerable<string[]> expected, IEnumerable<string> lines) => Assert.Equal(
        expected.Select(words => string.Join(' ', words)).Order(StringComparer.Ordinal), lines.Order(StringComparer.Ordinal));
}
