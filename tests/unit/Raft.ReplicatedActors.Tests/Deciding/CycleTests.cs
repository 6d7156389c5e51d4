using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Shapes;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed record Visit(string Host) : ICommand;

public sealed record Greet : ICommand;

/// <summary>Commands that began apart, and whose handlers then await each other's actors.</summary>
public sealed class CycleTests : IDisposable
{
    private readonly TaskCompletionSource _gate = new();
    private Bank[] _groups = [];

    public void Dispose() => Array.ForEach(_groups, group => group.Dispose());

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 3)]
    public void One_call_of_a_cycle_is_refused_at_once_with_all_its_actors_and_the_others_succeed(int actors, int groups)
    {
        var names = Start(actors, groups);
        var visits = names.Select((name, i) => VisitAsync(name, names[(i + 1) % actors])).ToArray();

        _gate.SetResult();
        Pass(TimeSpan.Zero);
        Pass(TimeSpan.FromMilliseconds(50));

        var refused = Assert.Single(visits, visit => !visit.IsCompletedSuccessfully);
        var first = Array.IndexOf(visits, refused);
        var cycle = Enumerable.Range(first, actors + 1).Select(i => $"Guest/{names[i % actors]}");
        Assert.Equal(
            $"These actors would wait for each other: {string.Join(" → ", cycle)}. Use Tell for one call.",
            Assert.IsType<ActorRefusedException>(refused.Exception?.InnerException).Message);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Actors_that_wait_in_a_row_for_a_slow_one_are_no_cycle(int groups)
    {
        var names = Start(actors: 3, groups);
        Task[] visits =
            [VisitAsync(names[2], "nobody"), VisitAsync(names[1], $"now {names[2]}"), VisitAsync(names[0], $"now {names[1]}")];

        for (var second = 0; second < 10; second++) Pass(TimeSpan.FromSeconds(1));
        Assert.DoesNotContain(visits, visit => visit.IsCompleted);
        _gate.SetResult();
        Pass(TimeSpan.Zero);

        Assert.All(visits, visit => Assert.True(visit.IsCompletedSuccessfully));
    }

    /// <summary>It may have finished since another group has learned of the call.</summary>
    [Fact]
    public void An_actor_without_work_tells_a_search_for_cycles_that_it_waits_for_nobody()
    {
        var name = Start(actors: 1, groups: 1)[0];

        var waits = Deployments.Now(((ActorClient)_groups[0].Actors).OfHandlers.GetWaitsAsync($"Guest/{name}"));

        Assert.Equal(new ActorWaits { Term = _groups[0].Node.Term.Value }, waits);
    }

    /// <returns>Names of actors, each in the group after that of the one before.</returns>
    private string[] Start(int actors, int groups)
    {
        _groups = new Bank[groups];
        for (var i = 0; i < groups; i++)
            _groups[i] = new Bank(
                options => options.Add<Guest>().Groups = groups,
                decides: true,
                services: new ServiceCollection().AddSingleton(_gate),
                groups: _groups);
        return
        [
            .. Enumerable.Range(0, actors).Select(actor => Enumerable.Range(0, 100).Select(i => $"{actor}-{i}")
                .First(name => Slot.FirstOwnerOf(Slot.Of($"Guest/{name}", groups)) == actor % groups)),
        ];
    }

    private Task VisitAsync(string guest, string host) => _groups[0].Actors.Get<Guest>(guest).TellAsync(new Visit(host));

    /// <summary>Each group gives work to the others, so they take turns.</summary>
    private void Pass(TimeSpan time)
    {
        foreach (var group in _groups) group.Now += time;
        for (var round = 0; round < 20; round++) Array.ForEach(_groups, group => group.Node.Run());
    }

    public sealed class Guest(TaskCompletionSource gate) : ReplicatedActor<List<string>>
    {
        public async Task Handle(Visit visit, ActorContext context)
        {
            var host = visit.Host.Split(' ');
            if (host is not ["now", _]) await gate.Task;
            await context.Get<Guest>(host[^1]).TellAsync(new Greet());
        }

        public void Handle(Greet greet) => State.Add("hello");
    }
}
