using Akka.Actor;
using Raft.Actors.Archives;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Typed;

namespace Raft.Releases.Shop;

/// <summary>Fills the folders of a <see cref="ShopService"/>: half of everything in snapshots, half in the logs.</summary>
internal static class ShopJournal
{
    /// <summary>The order that the projection has yet to get.</summary>
    public const string Late = "late/order";

    /// <returns>What a later release must find, as tests/compatibility/releases/README.md describes it.</returns>
    public static async Task<IReadOnlyList<string>> WriteAsync(string folder, string[] settings)
    {
        var copy = new OrderCopy(0) { Rejects = Late };
        await using var shop = await ShopService.StartAsync(folder, copy, new Doors(AreOpen: false), settings);
        var (groups, answers) = (shop.Get<RaftGroups>(), await FillAsync(shop, "before"));
        foreach (var name in groups.Names) await groups.GetGroup(name).TakeSnapshotAsync(ShopService.Patience);
        answers.AddRange(await FillAsync(shop, "after"));

        // Once the copy has a later change of each group, it has all earlier ones.
        foreach (var name in ShopService.Halves.Select(half => $"{half}/last"))
        {
            await shop.Actors.Get<IOrder>(name).Note("last");
            await UntilAsync(async () => copy.Names.Contains(name));
        }

        await shop.Actors.Get<IOrder>(Late).Note("late");
        await UntilAsync(async () => copy.HasRejected);
        var facts = await shop.ReadAsync();
        await AwaitBackupAsync(shop, new RaftBackupOptions { To = Path.Combine(folder, "backups") });
        return [.. facts.Select(fact => $"fact {fact}"), .. answers.Select(answer => $"answer {answer}"), $"copy {copy.Version}"];
    }

    private static async Task<List<string>> FillAsync(ShopService shop, string half)
    {
        List<string> answers = [.. await shop.OrderAsync(half), await shop.OrderGiftAsync(half, ShopService.Ann)];
        var (plain, follower) = (shop.Actors.Get<IOrder>($"{half}/plain"), shop.Actors.Get<IWarehouse>(half));
        await follower.Follow(plain);
        await plain.Note(half);
        await UntilAsync(async () => await follower.Received() is [_]);
        await shop.Actors.Get<IOrder>($"{half}/gift").Ship();
        var parked = new FailedMessageFilter { Kind = nameof(Warehouse), Name = $"{half}/gift" };
        await UntilAsync(async () => (await shop.Get<ActorInspector>().Messages.ListAsync(parked)).Messages
            is [{ Status: FailedMessageStatus.Parked, Behind: 2 }]);

        Booking[] bookings = [new Book("fees", -0.10m, "größer"), new Book(half, 7), new Reverse()];
        foreach (var booking in bookings) await shop.Get<IRaftClient<Ledger>>().ProposeAsync(booking);
        await shop.Get<KeyValueClient>().PutAsync(half, new byte[] { 0, 255 }, WriteCondition.None);
        await shop.Diary.Ask<string>(half, ShopService.Patience);
        return answers;
    }

    /// <summary>An idle service adds no point to its backups, so this writes a key that nothing reads.</summary>
    private static async Task AwaitBackupAsync(ShopService shop, RaftBackupOptions backups)
    {
        var written = DateTimeOffset.UtcNow.AddSeconds(1);
        await UntilAsync(async () =>
        {
            await shop.Get<KeyValueClient>().PutAsync("tick", new byte[1], WriteCondition.None);
            return await RaftArchive.ListAsync(backups) is [{ Spans: [.., var span] }] && span.To > written;
        });
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var patience = new CancellationTokenSource(ShopService.Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(300));
        while (!await condition()) await timer.WaitForNextTickAsync(patience.Token);
    }
}
