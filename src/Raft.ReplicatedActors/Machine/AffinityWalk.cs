using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// Checks where the actors of a state store are, which a start does not read. Nearly every change of an affinity key shows in the
/// first actors of a kind, so those are checked at once. The others follow slowly, if the program places them itself.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="catalog">The program's actors.</param>
/// <param name="turns">The state machine's turns.</param>
internal sealed class AffinityWalk(ActorStore store, ActorCatalog catalog, IStateMachineTurns turns)
{
    private const int KeysPerTurn = 256;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    private readonly Queue<KeyRange> _left = new();
    private IDisposable? _next;

    public void Begin()
    {
        foreach (var kind in store.Actors.Kinds.Keys)
        {
            if (Check(KeyRange.WithPrefix(ActorKey.Of(kind, ""))) is { } rest && catalog.Find(kind)?.AffinityKey is not null)
                _left.Enqueue(rest);
        }

        Schedule();
    }

    public void End() => _next?.Dispose();

    private void Schedule() => _next = _left.Count == 0 ? null : turns.Schedule(Pause, () =>
    {
        if (Check(_left.Dequeue()) is { } rest) _left.Enqueue(rest);
        Schedule();
    });

    /// <returns>The keys that are left; null for none.</returns>
    private KeyRange? Check(KeyRange keys)
    {
        string[] first = [.. store.Actors.KeysIn(keys).Take(KeysPerTurn)];
        foreach (var (kind, name) in first.Select(ActorKey.Parse)) store.OnCreated(kind, name);
        return first.Length < KeysPerTurn ? null : keys.After(first[^1]);
    }
}
