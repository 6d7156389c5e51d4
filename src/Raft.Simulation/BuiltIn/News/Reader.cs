using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Typed;

namespace Raft.Simulation.News;

internal interface IReader : IActor
{
    Task Follow(IAuthor author, string name);

    [OneWay]
    Task Expect(int number);

    Task Receive(int number);
}

/// <summary>What a reader has seen. Its members have no setters, as those of a domain class.</summary>
internal sealed class ReaderState
{
    private readonly List<Reading> _readings = [];
    private readonly HashSet<int> _expected = [];

    public IReadOnlyList<Reading> Readings => _readings;

    /// <summary>For each author, how many stories it had when the subscription was in place.</summary>
    public Dictionary<string, int> Since { get; } = [];

    /// <summary>The first thing that was wrong with a call.</summary>
    public string? Problem { get; private set; }

    /// <summary>The first one-way call that a later command has overtaken.</summary>
    public int? Overtaken { get; private set; }

    public void Add(Reading reading) => _readings.Add(reading);

    public void Expect(int number, string? tenant)
    {
        _expected.Add(number);
        if (tenant != Press.TenantOf(number)) Problem ??= $"the one-way call {number} came for the tenant '{tenant}'";
    }

    public void Receive(int number) => Overtaken ??= _expected.Contains(number) ? null : number;
}

/// <param name="Author">The sender.</param>
/// <param name="Scoop">The event; null if it has lost its class.</param>
/// <param name="Tenant">The tenant of the request context in which it has arrived.</param>
internal sealed record Reading(string Author, Scoop? Scoop, string? Tenant);

/// <summary>Subscribes to the base class of what authors publish.</summary>
internal sealed class Reader : ReplicatedActor<ReaderState>, IReader, IActorSubscriber<Story>
{
    public async Task Follow(IAuthor author, string name)
    {
        await Context.SubscribeAsync<Story>(author).ConfigureAwait(true);
        State.Since.TryAdd(name, await author.Count().ConfigureAwait(true));
    }

    public Task Expect(int number)
    {
        State.Expect(number, RequestContext.Get(Press.Tenant));
        return Task.CompletedTask;
    }

    public Task Receive(int number)
    {
        State.Receive(number);
        return Task.CompletedTask;
    }

    public Task OnEventAsync(Story value)
    {
        State.Add(new Reading(Context.Sender!.Name, value as Scoop, RequestContext.Get(Press.Tenant)));
        return Task.CompletedTask;
    }
}
