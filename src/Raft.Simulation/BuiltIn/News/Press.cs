using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.News;

/// <summary>
/// Actors with interfaces, subscriptions, an activation and a request context, which the workloads run beside their own. Their
/// states alone show whether all went right, so the same check serves the end of a run and a restored backup.
/// </summary>
/// <param name="group">The first group of the run.</param>
internal sealed class Press(SimulatedGroup group)
{
    public const string Name = "typed calls and events arrive as sent";
    public const string Tenant = "tenant";

    private const int Each = 2;

    private readonly SeededRandom _random = group.Random("press");

    /// <summary>The other runs give all their calls to the workload's own actors.</summary>
    private readonly double _share = group.Random("share of the press").Chance(0.5) ? 0.25 : 0;

    private int _calls;

    public WorkloadRule Rule { get; } = new(Name, group);

    /// <summary>
    /// Whether slots have left a group before its upgrade. Only an upgraded group hands over the order of calls.
    /// </summary>
    public bool HasMovedWithoutOrder { get; set; }

    public static ReplicatedActorsOptions AddTo(ReplicatedActorsOptions actors) => actors.Add<Author>().Add<Reader>();

    public static bool Has(string kind) => kind is nameof(Author) or nameof(Reader);

    public static bool Has(ActorCall call) => call.Actor == typeof(IAuthor) || call.Actor == typeof(IReader);

    public static string TenantOf(int number) => $"t{number}";

    /// <summary>Returns a command; null if it is the workload's turn.</summary>
    /// <remarks>Authors await only readers that follow nobody, so no two actors wait for each other.</remarks>
    public ActorCall? Next()
    {
        if (!_random.Chance(_share)) return null;
        var (number, author, reader) = (++_calls, $"a{_random.Next(Each)}", $"r{_random.Next(Each)}");
        var (host, flag) = (Reference<IReader>($"h{_random.Next(Each)}"), _random.Chance(0.25));
        var call = _random.Next(10) switch
        {
            < 2 => ActorCall.To<IReader>(reader, one => one.Follow(Reference<IAuthor>(author), author)),
            < 6 => ActorCall.To<IAuthor>(author, one => one.Write(number, flag)),
            < 8 => ActorCall.To<IAuthor>(author, one => one.Announce(number, host, flag)),
            _ => ActorCall.To<IAuthor>(author, one => one.Visit()),
        };
        return call.With(Tenant, TenantOf(number));
    }

    /// <summary>Checks the states of all groups, when no message is under way.</summary>
    public void Check(ActorStates states, string when)
    {
        var authors = states.Of<Author, AuthorState>();
        foreach (var (name, reader) in states.Of<Reader, ReaderState>())
        {
            var overtaken = reader.Overtaken is { } number && !HasMovedWithoutOrder
                ? $"a command has overtaken the one-way call {number}"
                : null;
            var problem = reader.Problem ?? overtaken ?? reader.Readings.Select(one => one.Author).Union(reader.Since.Keys)
                .Select(author => ProblemOf(reader, author, authors.GetValueOrDefault(author)?.Written ?? []))
                .FirstOrDefault(found => found is not null);
            if (!Rule.Holds(problem is null)) Rule.Violated($"{when}, Reader/{name} has got all its messages", problem!);
        }
    }

    private static string? ProblemOf(ReaderState reader, string author, IReadOnlyList<int> written)
    {
        Reading[] got = [.. reader.Readings.Where(one => one.Author == author)];
        var first = written.Count - got.Length;
        if (first < 0 || first > reader.Since.GetValueOrDefault(author, written.Count))
            return $"it has {got.Length} of the {written.Count} stories of {author}, "
                + $"and follows since story {reader.Since.GetValueOrDefault(author, -1)}";
        var sent = written.Select((number, place) =>
            new Reading(author, new Scoop(number, place, Author.BylineOf(author), TenantOf(number)), TenantOf(number)));
        return sent.Skip(first).Zip(got).Where(pair => pair.First != pair.Second)
            .Select(pair => $"it has {pair.Second} in place of {pair.First}").FirstOrDefault();
    }

    private static TActor Reference<TActor>(string key)
        where TActor : IActor => (TActor)(object)ActorInterface.Of(typeof(TActor)).Refer(key);
}
