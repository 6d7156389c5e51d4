using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// The groups that a program names although its service may not have them (<see cref="NamedSet.HasOptionalGroups"/>), and of
/// which the process's journal knows nothing. They don't start with the process (docs/design/actors.md). Nor do those that a
/// wrong number would add to a journal with one group: a later start would take their journals for proof of that number.
/// </summary>
internal sealed class OptionalGroups
{
    private readonly ILookup<NamedSet, NamedGroup> _bySet;

    public OptionalGroups(ActorSystem system, RaftSetup setup, Func<GroupId, bool> isFixed)
    {
        bool IsOptional(NamedGroup group) => group.Set is { } set && PlacedSet.NumberOf(group.Id.Value) > 0
            && (set.HasOptionalGroups || (isFixed(group.Id) && IsInJournal(system, new GroupId($"{set.Name}-0"))));
        var sets = setup.Groups.Where(IsOptional).GroupBy(group => group.Set!)
            .ToLookup(set => set.Any(group => IsInJournal(system, group.Id)));
        foreach (var found in sets[true]) found.Key.OnOptionalGroupsFound();
        _bySet = sets[false].SelectMany(set => set).ToLookup(group => group.Set!);
    }

    public IEnumerable<NamedSet> Sets => _bySet.Select(set => set.Key);

    public IEnumerable<NamedGroup> All => _bySet.SelectMany(set => set);

    public bool Contains(string name) => All.Any(group => group.Id.Value == name);

    /// <summary>A group that a split has added has the name of such a group, but another id.</summary>
    private static bool IsInJournal(ActorSystem system, GroupId group)
    {
        var config = RaftConfig.ForGroup(system.Settings.Config, group);
        var (cluster, node) = (config.GetString("raft.journal-cluster"), config.GetString("raft.node-id"));

        // The start of the first group says what is wrong with a name.
        if (!NameRule.IsValid(node ?? "") || (cluster is { Length: > 0 } && !NameRule.IsValid(cluster))) return false;
        var name = RaftSettings.PersistenceIdOf(cluster is { Length: > 0 } ? new ClusterId(cluster) : null, group, new(node!));
        return JournalSetup.JournalOf(system)?.Names.Contains(name) == true;
    }
}
