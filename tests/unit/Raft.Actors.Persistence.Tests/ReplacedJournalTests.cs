using Akka.Actor;
using Akka.Persistence;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service whose actors have written to its former default journal.</summary>
public sealed class ReplacedJournalTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_actor_with_events_in_the_replaced_journal_does_not_recover_empty()
    {
        await WriteToFormerAsync("ann", "paid");

        await using (var service = await Service.StartAsync(_folder))
        {
            Assert.Contains("RaftPersistenceImport", await RefusalAsync(service, "ann"), StringComparison.Ordinal);
            Assert.Equal("done", await service.Open("bob").WriteAsync("new"));
        }

        await using var former = await Service.StartAsync(_folder, isDefault: false);
        Assert.Equal("paid", await former.Open("ann").ReadAsync());
    }

    private static async Task<string> RefusalAsync(Service service, string id)
    {
        var journal = Akka.Persistence.Persistence.Instance.Apply(service.System).JournalFor("");
        var answer = await journal.Ask<object>(
            asker => new ReplayMessages(1, long.MaxValue, long.MaxValue, id, asker), Service.Patience, CancellationToken.None);
        return Assert.IsType<ReplayMessagesFailure>(answer).Cause.Message;
    }

    private async Task WriteToFormerAsync(string id, string text)
    {
        await using var service = await Service.StartAsync(_folder, isDefault: false);
        Assert.Equal("done", await service.Open(id).WriteAsync(text));
    }
}
