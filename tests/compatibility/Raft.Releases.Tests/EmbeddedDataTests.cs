using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Releases.Hosts;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.Releases.Tests;

/// <summary>What a service stored with the packages of a release opens whole.</summary>
public sealed class EmbeddedDataTests
{
    public static IEnumerable<object[]> Folders =>
        from release in Records.Releases
        from kind in (string[])["embedded", "stores"]
        where kind == "embedded" || File.Exists(Records.PathOf(release, $"data/{kind}.txt"))
        select new object[] { release, kind };

    public static TheoryData<string> ReleasesWithActors => [.. Records.Complete];

    [Theory, Trait(Lane.Name, Lane.CI)]
    [MemberData(nameof(Folders))]
    public async Task A_service_continues_with_the_groups_actors_reminders_and_effects_of_a_release(string release, string kind)
    {
        using var fixture = new Fixture(release, kind);
        var delivered = Channel.CreateUnbounded<Statement>();

        await using var app = await EmbeddedService.StartAsync(
            fixture.Folder, (statement, _, stop) => delivered.Writer.WriteAsync(statement, stop).AsTask());

        await fixture.AssertStoreAsync(app.Urls.Single());
        Assert.Equal(Records.Complete.Contains(release), fixture["statement"].Any());
        await AssertDeliveredAsync(fixture, delivered.Reader);
        await AssertActorsAsync(fixture, app.Services);
        await AssertCreatedGroupsAsync(fixture, app.Services.GetRequiredService<RaftGroups>());
        await app.StopAsync();
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [MemberData(nameof(ReleasesWithActors))]
    public async Task The_actors_of_a_release_move_into_state_stores(string release)
    {
        using var fixture = new Fixture(release, "embedded");
        var delivered = Channel.CreateUnbounded<Statement>();
        Task DeliverAsync(Statement statement, Guid id, CancellationToken stop) =>
            delivered.Writer.WriteAsync(statement, stop).AsTask();

        const string AtOnce = "raft.state-store-after-bytes = 1";
        await using (var first = await EmbeddedService.StartAsync(fixture.Folder, DeliverAsync, AtOnce))
        {
            await AssertDeliveredAsync(fixture, delivered.Reader);
            await AssertActorsAsync(fixture, first.Services);
            var groups = first.Services.GetRequiredService<RaftGroups>();
            foreach (var name in (string[])["bank-0", "bank-1"])
                await groups.GetGroup(name).TakeSnapshotAsync(TimeSpan.FromMinutes(1), node: null, CancellationToken.None);
            await first.StopAsync();
        }

        Assert.NotEmpty(Directory.GetDirectories(Path.Combine(fixture.Folder, "state-stores"), "*bank*"));
        await using var app = await EmbeddedService.StartAsync(fixture.Folder, DeliverAsync);
        await fixture.AssertStoreAsync(app.Urls.Single());

        // A node that has applied no command since its start can't say when a reminder is due.
        foreach (var words in fixture["reminder"])
            await app.Services.GetRequiredService<IActorClient>().Get<Account>(words[0]).AskAsync(new Deposit(0));
        await AssertActorsAsync(fixture, app.Services);
        await AssertCreatedGroupsAsync(fixture, app.Services.GetRequiredService<RaftGroups>());
        await app.StopAsync();
    }

    /// <summary>The statement of the account "reminded" is the effect of a reminder that had not fired yet.</summary>
    private static async Task AssertDeliveredAsync(Fixture fixture, ChannelReader<Statement> delivered)
    {
        var expected = fixture["statement"].Select(words => new Statement(words[0], Fixture.Number(words[1]))).ToHashSet();
        HashSet<Statement> seen = [];
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        try
        {
            while (seen.Count < expected.Count) seen.Add(await delivered.ReadAsync(patience.Token));
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"Never delivered: {string.Join(", ", expected.Except(seen))}");
        }

        Assert.Equal(expected, seen);
    }

    private static async Task AssertActorsAsync(Fixture fixture, IServiceProvider services)
    {
        var (actors, inspector) = (services.GetRequiredService<IActorClient>(), services.GetRequiredService<ActorInspector>());
        foreach (var (name, amount) in fixture["deposit"].Select(words => (words[0], Fixture.Number(words[1]))))
            Assert.Equal(amount, await actors.Get<Account>(name).AskAsync(new Deposit(amount), IdempotencyKey.Parse(name)));
        foreach (var words in fixture["balance"])
            Assert.Equal(Fixture.Number(words[1]), await actors.Get<Account>(words[0]).AskAsync(new GetBalance()));
        foreach (var words in fixture["reminder"])
        {
            var reminder = Assert.Single((await inspector.FindAsync(nameof(Account), words[0])).Reminders);
            Assert.Equal((words[1], 30), (reminder.Name, (int)Math.Round(reminder.DueIn!.Value.TotalDays)));
        }
    }

    private static async Task AssertCreatedGroupsAsync(Fixture fixture, RaftGroups groups)
    {
        foreach (var name in fixture["group"].Select(words => words[0]))
        {
            // Waits for the group that exists already. One that was lost would be created without its keys.
            await groups.CreateAsync(name, EmbeddedService.Store);
            foreach (var order in fixture["order"])
            {
                var read = await new KeyValueClient(groups.GetClient(name)).GetAsync(order[0]);
                Assert.Equal(Convert.FromBase64String(order[1]), read.Value?.ToArray());
            }
        }
    }
}
