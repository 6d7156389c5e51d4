using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Ann stops waiting for a command of bob while the one-way call ahead of it is under way. That fails once.</summary>
public sealed class AbandonedOneWayCallTests : IActorFilter, IDisposable
{
    private readonly Scripts _scripts = new();
    private readonly TaskCompletionSource _patience = new(), _gate = new(), _end = new();
    private readonly Bank _bank;
    private Func<Task>? _afterAnn;

    public AbandonedOneWayCallTests() => _bank = new Bank(
        options => options.Add<Worker>().PlaceBy<Worker>(_ => "all"),
        maxActive: 10,
        decides: true,
        services: new ServiceCollection().AddSingleton(_scripts).AddScoped<Tool>(),
        filter: this);

    public void Dispose() => _bank.Dispose();

    async Task IActorFilter.OnIncomingAsync(ActorMessage message, Func<Task> proceed)
    {
        await proceed();
        if (message.Name == "ann" && _afterAnn is not null) await _afterAnn();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task The_one_way_call_takes_effect_once(bool isInFilter, bool isInTransaction)
    {
        var runs = 0;
        _scripts.ByName["bob"] = async (state, _) =>
        {
            await _gate.Task;
            return ++runs == 1 ? throw new IOException() : $"{++state.Count}";
        };
        _scripts.ByName["ann"] = async (_, context) =>
        {
            context.Add(new TellActor(typeof(Worker), "bob", new Work("bob")), isOneWayCall: true);
            Task GiveUpAsync() => Task.WhenAny(context.Get<Worker>("bob").AskAsync(new Add(10)), _patience.Task);
            if (isInFilter) _afterAnn = GiveUpAsync;
            else await GiveUpAsync();
            return "";
        };
        _scripts.ByName["cat"] = async (_, context) =>
        {
            await context.Get<Worker>("ann").AskAsync(new Work("ann"));
            await _end.Task;
            return "";
        };

        var calling = _bank.Actors.Get<Worker>("cat").AskAsync<string>(
            isInTransaction ? new WorkTogether("cat") : new Work("cat"));
        foreach (var step in new[] { _patience, _gate, _end })
        {
            step.SetResult();
            _bank.Node.Run();
        }

        await calling;
        await _bank.DeliverAsync();

        Assert.Equal((2, 1), (runs, await _bank.Actors.Get<Worker>("bob").AskAsync(new GetCount())));
    }
}
