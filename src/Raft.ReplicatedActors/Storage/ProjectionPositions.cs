using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>How far each projection has got, as a part of the first group's state.</summary>
internal sealed class ProjectionPositions
{
    /// <summary>
    /// Beyond this number, the one that has been idle longest is forgotten. It would begin with another full pass.
    /// </summary>
    public const int MaxCount = 64;

    private readonly SortedDictionary<string, StoredProjection> _byName = new(StringComparer.Ordinal);

    /// <summary>They never change.</summary>
    public IEnumerable<StoredProjection> All => _byName.Values;

    public StoredProjection Of(string name) => _byName.GetValueOrDefault(name) ?? new StoredProjection { Name = name };

    /// <summary>Of two processes that run a projection, only the one that has seen the other's last step gets on.</summary>
    public Outcome Save(StoredProjection next)
    {
        if (next.Revision != Of(next.Name).Revision + 1) return Outcomes.Refused("Another process has continued the projection.");
        _byName[next.Name] = next;

        // This may be one of those under a new name, and overwrite its rows. So after a rollback, they fill their copies again.
        foreach (var other in All.Where(one => one.Shape != 0 && one.Name != next.Name).ToArray())
        {
            if (!next.OfBuild.Contains(other.Name))
                _byName[other.Name] = new StoredProjection(other) { Shape = 0, Revision = other.Revision + 1 };
        }

        if (_byName.Count > MaxCount) _byName.Remove(All.Where(one => one.Name != next.Name).MinBy(one => one.Version)!.Name);
        return Outcomes.Done(default);
    }

    public void Restore(IEnumerable<StoredProjection> all)
    {
        _byName.Clear();
        foreach (var projection in all) _byName[projection.Name] = projection;
    }
}
