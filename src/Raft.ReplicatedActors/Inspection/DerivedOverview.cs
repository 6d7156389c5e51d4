using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Adds up what the groups say of the indexes and the projections of a kind.</summary>
internal static class DerivedOverview
{
    /// <summary>Whether only the group's leader can tell if the build of an index goes on.</summary>
    public static bool IsBuilding(GroupOverview group) =>
        group.Indexes.Any(index => group.Kinds.Any(kind => kind.Kind == index.Kind && kind.Actors > index.Indexed));

    /// <param name="kind">The kind.</param>
    /// <param name="catalog">The program's actors.</param>
    /// <param name="groups">The answers by the numbers of their groups.</param>
    public static KindOverview Completed(KindOverview kind, ActorCatalog catalog, Dictionary<int, GroupOverview> groups) =>
        kind with
        {
            Indexes =
            [
                .. groups.Values.SelectMany(group => group.Indexes).Where(index => index.Kind == kind.Name)
                    .GroupBy(index => index.Name).Select(index => IndexOf(index, catalog))
                    .OrderBy(index => index.Name, StringComparer.Ordinal),
            ],
            Projections = [.. (catalog.Find(kind.Name)?.Projections ?? []).Select(name => ProjectionOf(name, kind.Name, groups))],
        };

    private static IndexOverview IndexOf(IGrouping<string, IndexInGroup> index, ActorCatalog catalog) =>
        new(index.Key, index.Sum(one => one.Indexed), index.FirstOrDefault(one => one.Problem.Length > 0)?.Problem)
        {
            Members = catalog.Find(index.First().Kind) is { } kind && catalog.Shapes.IndexesOf(kind).Find(index.Key) is { } own
                ? [.. own.PartNames.Zip(own.Parts, (name, part) => new IndexMember(name, part.Name, part.Expected))]
                : [],
        };

    private static ProjectionOverview ProjectionOf(string name, string kind, Dictionary<int, GroupOverview> groups)
    {
        var stored = groups.GetValueOrDefault(0)?.Projections.FirstOrDefault(one => one.Name == name) ?? new StoredProjection();
        var behind =
            from answer in groups
            from feed in answer.Value.Feeds
            where feed.Kind == kind
            select Math.Max(0, feed.Last - (stored.Groups.FirstOrDefault(one => one.Group == answer.Key)?.Number ?? 0));
        var isInPass = stored is { Shape: 0 } or { PassVersion: > 0 };
        return new ProjectionOverview(name, isInPass, behind.Sum(), stored.Problem.Length > 0 ? stored.Problem : null);
    }
}
