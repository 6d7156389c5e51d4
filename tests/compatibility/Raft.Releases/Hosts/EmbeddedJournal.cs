using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.ReplicatedActors;

namespace Raft.Releases.Hosts;

/// <summary>Fills the journal of an <see cref="EmbeddedService"/>: half of everything in snapshots, half in the logs.</summary>
internal static class EmbeddedJournal
{
    /// <summary>Long enough for the service to stop first, and short enough for a test to wait for it.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <returns>What a later release must find, as tests/compatibility/releases/README.md describes it.</returns>
    public static async Task<IReadOnlyList<string>> WriteAsync(string folder, string hocon)
    {
        await using var app = await EmbeddedService.StartAsync(folder, (_, _, stop) => Task.Delay(Timeout.Infinite, stop), hocon);
        var groups = app.Services.GetRequiredService<RaftGroups>();
        var actors = app.Services.GetRequiredService<IActorClient>();
        await groups.CreateAsync("orders", EmbeddedService.Store);
        List<string> expected = ["group orders", .. await FillAsync(groups, actors, "before")];
        await SnapshotAsync(groups);
        expected.AddRange(await FillAsync(groups, actors, "after"));

        var sinceReminder = Stopwatch.StartNew();
        await actors.Get<Account>("reminded").TellAsync(new DepositLater("soon", Soon, 7));
        await app.StopAsync();
        return sinceReminder.Elapsed < Soon
            ? [.. expected, "statement reminded 7", "balance reminded 7"]
            : throw new TimeoutException("The reminder may have fired before the service stopped. Record on an idle machine.");
    }

    private static async Task SnapshotAsync(RaftGroups groups)
    {
        foreach (var name in groups.Names)
        {
            await groups.GetGroup(name).TakeSnapshotAsync(Patience);
        }
    }

    private static async Task<List<string>> FillAsync(RaftGroups groups, IActorClient actors, string half)
    {
        var store = new KeyValueClient(groups.GetClient(EmbeddedService.Store));
        var value = Encoding.UTF8.GetBytes($"{half} the snapshot");
        var once = await store.PutAsync(half, value, WriteCondition.None, IdempotencyKey.Parse(half));
        var last = await store.PutAsync(half, value, WriteCondition.None);
        await new KeyValueClient(groups.GetClient("orders")).PutAsync(half, value, WriteCondition.None);
        var text = Convert.ToBase64String(value);
        List<string> expected =
            [$"repeat {half} {once.Revision} {text} {half}", $"value {half} {last.Revision} {text}", $"order {half} {text}"];
        foreach (var amount in Enumerable.Range(1, 4))
        {
            var name = $"{half}-{amount}";
            var account = actors.Get<Account>(name);
            await account.AskAsync(new Deposit(amount), IdempotencyKey.Parse(name));
            await account.TellAsync(new SendStatement());
            await account.TellAsync(new DepositLater("interest", TimeSpan.FromDays(30), 1));
            await account.AskAsync(new Deposit(100));
            expected.AddRange(
                $"deposit {name} {amount}", $"statement {name} {amount}", $"reminder {name} interest",
                $"balance {name} {amount + 100}");
        }

        return expected;
    }
}
