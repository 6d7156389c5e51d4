using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Upkeep;

/// <summary>
/// Says for which kinds a leader must compute all index entries again. The id of an index can't show every change of the code
/// behind it, so each new build does that once. Used on the turn, for one term.
/// </summary>
internal sealed class IndexVerification(ActorStore store, CommandSequencer sequencer, ActorCatalog catalog)
{
    /// <summary>For each kind that is due, the number of arrivals that its pass must have seen.</summary>
    private readonly Dictionary<ActorKind, int> _due = [];
    private bool _isReviewed;

    public int Arrivals { get; private set; }

    public bool IsDue(ActorKind kind) => _due.ContainsKey(kind);

    public void OnArrived() => (_isReviewed, Arrivals) = (false, Arrivals + 1);

    /// <summary>What another build has verified no longer counts once this one writes.</summary>
    public void Review()
    {
        if (_isReviewed) return;
        _isReviewed = true;
        foreach (var kind in catalog.Kinds)
        {
            var (indexes, verifier) = (catalog.Shapes.IndexesOf(kind), store.Actors.Indexes.VerifierOf(kind.Name));
            if (indexes.All.Count == 0 || verifier == indexes.Build) continue;
            _due[kind] = Arrivals;
            if (verifier != 0) Record(kind, build: 0);
        }
    }

    /// <summary>A pass that began after so many arrivals has read all actors.</summary>
    public void OnPassed(ActorKind kind, int arrivals)
    {
        if (_due.GetValueOrDefault(kind) <= arrivals && _due.Remove(kind)) Record(kind, catalog.Shapes.IndexesOf(kind).Build);
    }

    private void Record(ActorKind kind, ulong build) =>
        sequencer.Append(new Decision { Indexed = new IndexedActors { Kind = kind.Name, VerifiedBy = build } });
}
