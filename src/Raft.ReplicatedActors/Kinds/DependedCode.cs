using Raft.ReplicatedActors.Indexes;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The code of a kind that decides its index entries, the places of its actors, and what its projections get.</summary>
internal static class DependedCode
{
    public static void Watch(HotReload edits, ActorKind kind, ProgramShapes shapes)
    {
        var states = shapes.StatesOf(kind);
        var (shape, migrations) = (states.Current.Shape, states.Migrations.Select(one => one.Method));
        foreach (var index in shapes.IndexesOf(kind).Declared)
            edits.WatchCode($"the index {index.Title}", read => new IndexCode(shape, read).HashOf(index.Source, migrations));
        if (kind.AffinityKey is { Method: var key })
            edits.WatchCode($"PlaceBy<{kind.Actor.Name}>", read => new IndexCode(shape, read).HashOf(key, migrations: []));
        if (kind.Projections.Count > 0)
            edits.WatchCode($"the projected state of {kind.Name}", read => IndexCode.DefinitionOf(states, read));
    }
}
