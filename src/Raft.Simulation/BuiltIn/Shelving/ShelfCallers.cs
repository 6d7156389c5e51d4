using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Shelving;

/// <summary>Changes, weighs and searches shelves through the real client of a process.</summary>
internal sealed class ShelfCallers(SimulatedGroup group, ShelfHistory history)
{
    private readonly SeededRandom _random = group.Random("callers of the shelves");
    private int _commands;

    public WorkloadRule Rule { get; } = new("searches are complete", group, ShelfWorkload.Source);

    public async Task CallAsync(ActorProcess process, ShelfBuild build)
    {
        var at = _random.Next(ShelfHistory.Names.Length);
        Task Send(object message) => process.Client.CallAsync(
            build.Catalog.CallOf(build.Catalog.Find(ShelfBuild.Kind)!, ShelfHistory.Names[at], message, key: null),
            key: null,
            message is Weigh ? ReadConsistency.Linearizable : null,
            default);

        try
        {
            await (_random.Next(10) switch
            {
                < 2 => SearchAsync(process, build, _random.Next(3)),
                < 3 => CountAsync(process),
                < 4 => Send(new WorkOnBoth(NextWork(), NextWork(), ShelfHistory.Names[at ^ 1])),
                _ => Task.WhenAll(Send(new Weigh()), Send(NextWork()), Send(NextWork()), Send(NextWork())),
            }).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException or ActorRefusedException)
        {
            // A fault was in the way. A handler that fails for another reason ends the run by itself.
        }
    }

    private Work NextWork() => new((Chore)_random.Next(_random.Chance(0.5) ? 2 : (int)Chore.Refuse + 1), ++_commands);

    private async Task SearchAsync(ActorProcess process, ShelfBuild build, int lowest)
    {
        var (since, found) = (history.FromNowOn(), new List<(string Name, ShelfMark Mark)>());
        await foreach (var (name, state) in build.FindAsync(process.Client, lowest).ConfigureAwait(false))
            found.Add((name, ShelfMark.Of(state)));
        var missing = ShelfHistory.Names.Except(found.Select(one => one.Name))
            .FirstOrDefault(name => since(name).Select(mark => mark?.Level).Distinct().ToArray() is [var only] && only >= lowest);
        var wrong = found.Find(one => one.Mark.Level < lowest || !since(one.Name).Contains(one.Mark)).Name;
        var sorted = found.DistinctBy(one => one.Name).OrderBy(one => $"{one.Mark.Level}{one.Name}", StringComparer.Ordinal);
        var problem = missing is not null ? $"it lacks {missing}, which has matched all the time"
            : wrong is not null ? $"it has a state of {wrong} that is outdated or does not match"
            : found.SequenceEqual(sorted) ? null
            : "it is out of order, or has a shelf twice";
        if (!Rule.Holds(problem is null)) Rule.Violated($"a search for the levels from {lowest} on has ended", problem!);
    }

    /// <summary>The builds differ in this index, and each has all shelves in it.</summary>
    private async Task CountAsync(ActorProcess process)
    {
        var (since, search) = (history.FromNowOn(), new StateSearch { Index = nameof(RowShelfState.Load) });
        var count = await process.Runtime.Inspector.States.CountAsync(ShelfBuild.Kind, search).ConfigureAwait(false);
        var least = ShelfHistory.Names.Count(name => since(name).All(mark => mark is not null));
        var most = ShelfHistory.Names.Count(name => since(name).Any(mark => mark is not null));
        if (!Rule.Holds(least <= count && count <= most))
            Rule.Violated($"there were {least} to {most} shelves", $"a count by an index has found {count}");
    }
}
