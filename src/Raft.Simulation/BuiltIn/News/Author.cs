using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Typed;

namespace Raft.Simulation.News;

internal interface IAuthor : IActor
{
    /// <summary>Publishes a story, and perhaps refuses afterwards.</summary>
    Task Write(int number, bool refuses);

    /// <summary>Makes a one-way call, and perhaps visits at once.</summary>
    Task Announce(int number, IReader reader, bool visits);

    /// <summary>Awaits a command of the reader that the last announcement has gone to.</summary>
    Task Visit();

    [ReadOnly]
    Task<int> Count();
}

/// <summary>An event, as its subscribers know it.</summary>
/// <param name="Number">The number of the command that has published it.</param>
/// <param name="Place">How many its author had published before.</param>
/// <param name="Byline">What the author's activation has worked out.</param>
internal record Story(int Number, int Place, string Byline);

/// <summary>The class that is published.</summary>
internal sealed record Scoop(int Number, int Place, string Byline, string? Tenant) : Story(Number, Place, Byline);

internal sealed record AuthorState(IReadOnlyList<int> Written, int Announced = 0, IReader? Host = null);

/// <summary>Publishes to readers, and calls them in an order that they check.</summary>
internal sealed class Author : ReplicatedActor<AuthorState>, IAuthor
{
    [NotStored]
    private string _byline = "";

    /// <summary>Mirrors the state, so it must not outlast a refused change.</summary>
    [NotStored]
    private int _count;

    public static string BylineOf(string author) => $"by {author}";

    public Task Write(int number, bool refuses)
    {
        Context.Publish(new Scoop(number, _count++, _byline, RequestContext.Get(Press.Tenant)));
        State = State with { Written = [.. State.Written, number] };
        return refuses ? throw new ActorRefusedException("The story is withdrawn.") : Task.CompletedTask;
    }

    public async Task Announce(int number, IReader reader, bool visits)
    {
        await reader.Expect(number).ConfigureAwait(true);
        State = State with { Announced = number, Host = reader };
        if (visits) await Visit().ConfigureAwait(true);
    }

    /// <summary>Another announcement may come before a retry.</summary>
    public async Task Visit()
    {
        var now = State with { Written = [] };
        var first = await Context.Once("announcement", () => now).ConfigureAwait(true);
        if (first.Host is { } host) await host.Receive(first.Announced).ConfigureAwait(true);
    }

    public Task<int> Count() => Task.FromResult(State.Written.Count);

    protected override AuthorState NewState() => new([]);

    protected override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        (_byline, _count) = (BylineOf(Context.Name) + RequestContext.Get(Press.Tenant), State.Written.Count);
        return Task.CompletedTask;
    }
}
