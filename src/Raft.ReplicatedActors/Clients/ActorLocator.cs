using System.Collections.Concurrent;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>
/// Learns from the first group which slots the actors have. So a client that is not a node needs neither Groups nor the
/// affinity keys, and can't get them wrong. Neither ever changes. Thread-safe.
/// </summary>
/// <param name="service">The name of the replicated actors.</param>
/// <param name="ask">Asks the first group.</param>
/// <param name="startTimeout">How long a call waits until the nodes have started a new service.</param>
/// <param name="clock">A clock of this process that never goes back.</param>
internal sealed class ActorLocator(string service, AskGroup ask, TimeSpan startTimeout, Func<TimeSpan> clock)
{
    private const int MaxPlaced = 100_000;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<string, ActorLocation> _kinds = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Kind, string Name), int> _placed = new();
    private int _added;

    /// <summary>Whether this process has a stateless worker with an interface, which then is nowhere else.</summary>
    public Predicate<StoredName> IsWorker { get; init; } = static _ => false;

    /// <summary>Returns what all actors of a kind have in common.</summary>
    /// <exception cref="ActorDefinitionException">The nodes don't have the kind.</exception>
    public async ValueTask<ActorLocation> LayoutOfAsync(StoredName kind, CancellationToken cancellationToken) =>
        _kinds.TryGetValue(kind.Full, out var known)
            ? known
            : _kinds[kind.Full] = await LocateAsync(kind, name: "", cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the slot of an actor.</summary>
    /// <exception cref="ActorDefinitionException">The nodes don't have the kind.</exception>
    /// <exception cref="ActorRefusedException">The name has no affinity key.</exception>
    public async ValueTask<int> SlotOfAsync(StoredName kind, string name, CancellationToken cancellationToken)
    {
        var layout = await LayoutOfAsync(kind, cancellationToken).ConfigureAwait(false);
        if (!layout.HasAffinity) return Slot.Of(ActorKey.Of(layout.Kind, name), layout.Groups);
        if (_placed.TryGetValue((layout.Kind, name), out var slot)) return slot;
        var location = await LocateAsync(kind, name, cancellationToken).ConfigureAwait(false);
        if (location.Refused.Length > 0) throw new ActorRefusedException(location.Refused);
        if (!location.HasSlot) return SlotRange.OfFirstGroup(location.Group).First;
        if (Interlocked.Increment(ref _added) % MaxPlaced == 0) _placed.Clear();
        return _placed[(layout.Kind, name)] = location.Slot;
    }

    private async Task<ActorLocation> LocateAsync(StoredName kind, string name, CancellationToken cancellationToken)
    {
        if (IsWorker(kind)) throw WorkerKind.NotAnActor(kind.Local);
        var actor = new LocateActor { Kind = kind.Short, FullKind = kind.Qualified, Name = name };
        var query = new ActorQuery { Locate = actor }.ToByteArray();
        var began = clock();
        do
        {
            var location = ActorLocation.Parser.ParseFrom((await AskAsync(query, cancellationToken).ConfigureAwait(false)).Span);
            if (!location.IsKnown)
                throw new ActorDefinitionException(location.Refused.Length > 0
                    ? location.Refused
                    : $"The nodes of {service} have no actors of the kind {kind.Local}: add it there.");
            if (location.Kind.Length == 0) location.Kind = kind.Short;
            if (location.Groups > 0) return location;
            await Pause.ForAsync(RetryPause, cancellationToken).ConfigureAwait(false);
        }
        while (clock() - began < startTimeout);

        throw new RaftUnavailableException($"The nodes have not started the replicated actors {service} yet; nothing was done.");
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(byte[] query, CancellationToken cancellationToken)
    {
        try
        {
            return await ask(query, cancellationToken).ConfigureAwait(false);
        }
        catch (RaftUnavailableException e) when (_kinds.IsEmpty)
        {
            throw new RaftUnavailableException(
                $"{e.Message} This client has not reached the replicated actors {service} yet. Check their name, the name of "
                + "the ActorSystem, the contacts and the certificates, and that the nodes can connect to this process.");
        }
        catch (RequestRefusedException)
        {
            throw new RequestRefusedException(
                $"The nodes of {service} run a release that serves no clients outside the nodes. Upgrade them first.");
        }
    }
}
