using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime.Projecting;

/// <summary>
/// The position of a projection in the first group, as one process advances it. A batch is read, then its version is saved, and
/// then it is delivered. Saving fails if another process has saved meanwhile, so batches are read in the order of their versions.
/// </summary>
internal sealed class ProjectionLog(ActorClient client, IActorEnvironment process, string name)
{
    private StoredProjection _saved = new();

    /// <summary>What has been delivered. It is saved with the next version, or when there is nothing to do.</summary>
    public StoredProjection Position { get; private set; } = new();

    public bool IsSaved => Position.Equals(_saved);

    public async Task LoadAsync()
    {
        await client.Router.Count.RequireAsync(process.Stopping).ConfigureAwait(false);
        var (first, query) = (client.Router.ClientOf(0), new ActorQuery { Projection = name });
        _saved = await first.AskAsync(query, StoredProjection.Parser, ReadConsistency.Linearizable, process.Stopping)
            .ConfigureAwait(false);
        Position = _saved.Clone();
    }

    /// <summary>A restore takes the saved version back, so a version is at least the date in microseconds.</summary>
    public long NextVersion() => Position.Version =
        Math.Max(Position.Version + 1, (process.UtcNow - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);

    public async Task SaveAsync()
    {
        Position.Revision++;
        await SendAsync(group: 0, command => command.SaveProjection = Position).ConfigureAwait(false);
        _saved = Position.Clone();
    }

    /// <exception cref="RaftClientException">The group did not answer, or has refused.</exception>
    public async Task SendAsync(int group, Action<ActorCommand> fill)
    {
        var command = client.Catalog.NewCommand();
        fill(command);
        var proposed = client.Router.ClientOf(group).ProposeAsync(command.ToByteArray(), process.Stopping);
        if (Outcome.Parser.ParseFrom((await proposed.ConfigureAwait(false)).Result.Span) is { HasRefused: true })
            throw new RaftUnavailableException(
                $"A member of group {group} runs an earlier release, or another process has continued the projection.");
    }
}
