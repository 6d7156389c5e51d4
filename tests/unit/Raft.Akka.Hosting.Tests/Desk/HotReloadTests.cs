using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Search;

namespace Raft.Hosting.Tests.Desk;

/// <summary>What follows an edit. <see cref="WatchTests"/> makes real ones.</summary>
public sealed class HotReloadTests : IDisposable
{
    private const string Restart =
        "Hot reload has changed the members of Moment, so restart the application (Ctrl+R in dotnet watch).";

    private readonly TempFolder _root = new();
    private readonly Breakpoint _breakpoint = new();
    private readonly FakeTimeProvider _time = new();
    private readonly HotReload _edits;
    private Type? _edited;

    public HotReloadTests() => _edits = new HotReload(
        type => type.Assembly == GetType().Assembly ? $"{type == _edited}" : null);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task After_an_edit_of_members_calls_are_refused_and_reminders_wait_for_the_next_process()
    {
        await using (var service = await StartAsync(_edits))
        {
            var (called, reminded) = (service.Actors.Get<IChore>("called"), service.Actors.Get<IChore>("reminded"));
            await reminded.RunAt(_time.Start.AddHours(1));
            await service.Actors.Get<IChore>("delayed").RunAfter(TimeSpan.FromHours(1));
            Edit(typeof(Breakpoint));
            Assert.Equal(1, await called.Run());
            _breakpoint.Set();
            var running = called.Run();
            await Eventually.TrueAsync(() => _breakpoint.Hits == 2);

            Edit(typeof(Moment));
            _breakpoint.Continue();
            _time.Advance(TimeSpan.FromHours(1));

            Assert.Equal(Restart, (await Assert.ThrowsAsync<ActorFailedException>(() => running)).Message);
            Assert.Equal(Restart, (await Assert.ThrowsAsync<ActorDefinitionException>(called.Run)).Message);
            Assert.Equal(Restart, (await Assert.ThrowsAsync<ActorDefinitionException>(called.Runs)).Message);
            var kept = await Eventually.GetAsync(
                () => service.Get<ActorInspector>().Messages.ListAsync(), page => page.Messages.Count == 2);
            Assert.Equal(
                [(FailedMessageStatus.Waiting, 0, Restart)],
                kept.Messages.Select(one => (one.Status, one.Attempts, one.Error)).Distinct());
        }

        await using var restarted = await StartAsync(edits: null);

        foreach (var name in new[] { "called", "reminded", "delayed" })
            Assert.Equal(1, await Eventually.GetAsync(restarted.Actors.Get<IChore>(name).Runs, runs => runs > 0));
    }

    [Fact]
    public async Task After_an_edit_of_code_on_which_data_depends_calls_and_searches_are_refused()
    {
        var hash = 1UL;
        _edits.WatchCode("the index Chore.Total", _ => hash);
        await using var service = await StartAsync(_edits);
        var (chore, all) = (service.Actors.Get<IChore>("a"), service.Actors.States<IChore, int>());
        _edits.Review();
        Assert.Equal((1, 1L), (await chore.Run(), await all.CountAsync()));

        hash++;
        _edits.Review();

        var why = Restart.Replace("members of Moment", "code of the index Chore.Total", StringComparison.Ordinal);
        Assert.Equal(why, (await Assert.ThrowsAsync<ActorDefinitionException>(chore.Run)).Message);
        Assert.Equal(why, (await Assert.ThrowsAsync<ActorDefinitionException>(async () => await all.CountAsync())).Message);
    }

    private void Edit(Type type)
    {
        _edited = type;
        _edits.Review();
    }

    private Task<Service> StartAsync(HotReload? edits)
    {
        var builder = Service.Builder(_root, "Development");
        builder.Services.AddSingleton(_breakpoint).AddSingleton<TimeProvider>(_time);
        return Service.StartAsync(
            builder.UseRaft(raft => raft.AddActors(actors => actors.Add<Chore>().HotReload = edits)).Build());
    }
}
