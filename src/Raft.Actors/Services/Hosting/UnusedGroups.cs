using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;
using Raft.Actors.Backups;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Nodes;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// The stored groups that the program does not name. One may be the data of a group that was renamed, so it stops the start
/// unless <c>raft.unused-groups</c> lists it (docs/design/groups.md). Thread-safe.
/// </summary>
internal sealed class UnusedGroups
{
    private const string Key = "raft.unused-groups";

    private readonly ActorSystem _system;
    private readonly RaftSetup _program;
    private readonly PlacementPlan? _plan;
    private readonly HashSet<string> _named;
    private readonly HashSet<string> _numbered;
    private readonly HashSet<string> _listed = [];

    /// <summary>The journals of listed groups that no running catalogue would delete.</summary>
    private readonly ConcurrentDictionary<string, NamedJournal> _journals = new();

    /// <summary>The ids of those among them that have data, or whose data a restore has left out.</summary>
    private readonly ConcurrentDictionary<string, bool> _kept = new();

    /// <summary>The listed names of which this node knows nothing. Another node may have such a group.</summary>
    private string[] _unknown = [];

    /// <param name="system">The ActorSystem, whose groups have not started.</param>
    /// <param name="program">All groups of the program.</param>
    /// <param name="plan">Null if the program has no system group.</param>
    /// <param name="stored">The node's journals; null if they can't be listed.</param>
    /// <exception cref="RaftConfigurationException">A stored group is overlooked, or a named one was left out.</exception>
    public UnusedGroups(ActorSystem system, RaftSetup program, PlacementPlan? plan, StoredJournals? stored)
    {
        (_system, _program, _plan) = (system, program, plan);
        _named = [.. program.Groups.Append(plan?.System).OfType<NamedGroup>().Select(group => group.Id.Value)];
        _numbered = [.. program.Groups.Select(group => group.Set?.Name ?? group.Options.NumberedAs).OfType<string>()];
        if (stored is null) return;
        _listed = [.. stored.ValuesOf(Key).SelectMany(NamesAttribute.Split)];
        if (FindLacking(stored) is not [_, ..] lacking) return;
        var hint = lacking.Contains(RaftGroups.SystemGroup)
            ? " The group system is there for groups created at run time, and for raft.placement, which can't be turned off: "
                + "if the service has that setting, give it to this node too."
            : lacking is ["default"] ? " If raft restore has written it from the backup of one group, repeat that with --group."
            : "";
        throw new RaftConfigurationException(
            $"{stored.Node} has data of {string.Join(", ", lacking)}, which the program does not name. Nothing was changed. A "
            + $"group can't be renamed, so give the program that name again.{hint} If you have removed it on purpose, or have "
            + $"rolled back the deployment that added it, set {Key} to {string.Join(',', _listed.Concat(lacking))}. Its data "
            + "then stays until you drop it (docs/operate/groups.md).");
    }

    /// <summary>Returns whether the program has given a group of the catalogue up.</summary>
    public bool Contains(CatalogEntry entry) => _listed.Contains(NameOf(entry)) && !CanRun(entry);

    /// <summary>The groups that the service may have stored, and that this process's backups lack, in order.</summary>
    /// <param name="catalog">The running catalogue.</param>
    /// <param name="any">Any replica of this process.</param>
    public IReadOnlyList<GroupId> LeftOut(IEnumerable<CatalogEntry> catalog, RaftGroup any)
    {
        CatalogEntry[] entries = [.. catalog.Where(Contains)];
        var hasOthers = _unknown.Length > 0 && any.Inspection.Nodes.Ids.Any(node => node != any.Settings.NodeId);
        return [.. entries.Where(entry => !entry.IsDropped).Select(entry => entry.Id.Value).Union(_kept.Keys)
            .Union(hasOthers ? _unknown.Except(entries.Select(NameOf)) : [])
            .Order(StringComparer.Ordinal).Select(id => new GroupId(id))];
    }

    /// <summary>Deletes this node's data of a listed group that is in no catalogue.</summary>
    /// <param name="name">The group's name.</param>
    /// <param name="any">Any replica of this process.</param>
    /// <returns>Whether it had such a group.</returns>
    /// <exception cref="GroupRefusedException">Another node still runs the group.</exception>
    public async Task<bool> TryDropAsync(string name, RaftGroup any)
    {
        if (!_journals.TryGetValue(name, out var journal)) return false;
        var group = new GroupId(journal.Group);
        if (await FindUserAsync(group, any).ConfigureAwait(false) is { } user)
            throw new GroupRefusedException($"The group {name} was not dropped: the program of {user} still has it.");
        if (!_journals.TryRemove(name, out _)) return false;
        try
        {
            // A program that names the group again then finds what it would find in an empty folder.
            var newStart = new JournalBegun(group, ReplicaDeletion.Next(any.Settings));
            await ReplicaDeletion.RunAsync(_system, any.Settings, journal.Name, newStart).ConfigureAwait(false);
            _kept.TryRemove(journal.Group, out _);
            return true;
        }
        catch
        {
            _journals[name] = journal;
            throw;
        }
    }

    /// <summary>A process without the group does not answer for it.</summary>
    private static async Task<string?> FindUserAsync(GroupId group, RaftGroup any)
    {
        var (nodes, timeout) = (any.Inspection.Nodes, 2 * any.Settings.ElectionTimeoutMax);
        var users = await Task.WhenAll(nodes.Ids.Where(node => node != any.Settings.NodeId).Select(async node =>
            await nodes.ActorNamed(node, RaftNodeSupervisor.NameOf(group))
                .TryAskAsync<object>(GetStatus.Instance, timeout, CancellationToken.None).ConfigureAwait(false) is null
                ? null
                : node.Value)).ConfigureAwait(false);
        return users.FirstOrDefault(user => user is not null);
    }

    /// <summary>Returns the names of the stored groups that are not listed; for those created at run time, their kinds.</summary>
    private List<string> FindLacking(StoredJournals stored)
    {
        var journals = stored.List().ToLookup(journal => journal.Group);
        bool HasData(string group) =>
            journals[group].Any(one => Read(one.Name, isCatalog: false) is { Cluster: not null } own && own.Node == stored.Node);
        var replica = _plan is null && _named.Contains(RaftGroups.SystemGroup) ? null
            : journals[RaftGroups.SystemGroup].Select(one => Read(one.Name, isCatalog: true)).FirstOrDefault();
        var catalog = RecoveryCoverage.CatalogOf(replica);

        // Without its split groups, the service would refuse the calls of their actors.
        if (_plan is null && catalog.Any(entry => entry is { IsOfSet: true, IsOfProgram: false }))
            throw new RaftConfigurationException(
                $"{stored.Node} belongs to a service whose actors are split into further groups. Set raft.placement to true.");
        var lacking = new List<string>();
        var marked = FindMarked(stored.Node, journals, catalog, replica);

        // With placement, the replicas of one of the program's groups may all be on other nodes.
        foreach (var entry in catalog.Where(entry => !entry.IsDropped && !CanRun(entry)))
        {
            var (name, id) = (NameOf(entry), entry.Id.Value);
            if (!_listed.Contains(name) && !lacking.Contains(name)
                && (entry.BelongsToProgram || marked.Contains(id) || HasData(id)))
                lacking.Add(name);
            if (_listed.Contains(name) && _plan is null && journals.Contains(id)) _journals[entry.Name] = journals[id].First();
        }

        var known = catalog.Select(entry => entry.Id.Value).Concat(KeptJournals.Of(_system).All);
        foreach (var group in journals.Select(one => one.Key).Except(known).Where(group => !IsNamed(group)))
        {
            if (_listed.Contains(group) || marked.Contains(group)) _journals[group] = journals[group].First();
            else if (!MayBeCreated(group, replica) && HasData(group)) lacking.Add(group);
        }

        foreach (var (name, _, group) in _journals.Values)
        {
            if (marked.Contains(group) || Wait(JournalUses.ReadStartAsync(_system, name)) != JournalUse.Blank)
                _kept[group] = true;
        }

        _unknown = [.. _listed.Except(catalog.Select(NameOf)).Where(name =>
            NameRule.IsValid(name) && !journals.Contains(name) && !IsNamed(name) && _program.Kinds?.ContainsKey(name) != true)];
        return lacking;
    }

    /// <summary>Returns the ids of the groups that a restore has left out.</summary>
    /// <exception cref="RaftConfigurationException">The program would run one of them.</exception>
    private HashSet<string> FindMarked(
        NodeId node, ILookup<string, NamedJournal> journals, IReadOnlyList<CatalogEntry> catalog, StoredReplica? replica)
    {
        // A catalogue may have a thousand groups, and only a restored one can have such a group.
        var entries = catalog.ToLookup(entry => entry.Id.Value);
        var isRestored = replica is { LastIndex.Value: var last } && (last >= default(LogIndex).GapToNextHistory
            || Wait(JournalUses.FindUnusedRestoreAsync(_system, journals[RaftGroups.SystemGroup].First().Name)) is not null);
        NamedJournal[] asked = [.. journals.SelectMany(group => group)
            .Where(one => entries[one.Group].All(entry => isRestored && !entry.IsDropped))];
        var areMarked = Wait(Task.WhenAll(asked.Select(one => JournalUses.IsLeftOutAsync(_system, one.Name, node))));
        HashSet<string> marked = [.. asked.Where((_, i) => areMarked[i]).Select(one => one.Group)];
        var wanted = marked.Where(id => entries.Contains(id) ? entries[id].Any(CanRun) : IsNamed(id)).ToList();
        if (wanted.Count == 0) return marked;
        var names = wanted.Select(id => entries[id].FirstOrDefault()?.Name ?? id);
        var listed = wanted.Select(id => entries[id].Select(NameOf).FirstOrDefault(id));
        throw new RaftConfigurationException(
            $"{node} was restored from a backup that lacks {string.Join(", ", names)}, which would begin empty. Nothing was "
            + "changed. Restore a backup from a time when the program named it. To give its data up instead, run the program "
            + $"without it, set {Key} to {string.Join(',', _listed.Union(listed))}, and drop it (docs/operate/groups.md).");
    }

    /// <summary>
    /// The id of a created group ends with an index of the system group's log. This node's catalogue rules such a group out only
    /// if it has got that far, and no restore or recovery has made it forget entries.
    /// </summary>
    private bool MayBeCreated(string group, StoredReplica? catalog) => _plan is not null && Split(group, '.') is var (_, index)
        && (catalog is not { HasState: true, LastIndex.Value: var last }
            || last < index || last >= default(LogIndex).GapToNextHistory);

    private bool CanRun(CatalogEntry entry) =>
        entry.IsOfProgram ? IsNamed(entry.Name)
        : entry.IsOfSet ? _plan?.Groups.Any(own => own.Set is { } set && CatalogEntry.KindOfSet(set.Name) == entry.Kind) == true
        : _program.Kinds?.ContainsKey(entry.Kind) == true;

    /// <summary>What runs on numbered groups checks their number, and says which one the data has.</summary>
    private bool IsNamed(string group) =>
        _named.Contains(group) || (Split(group, '-') is var (stem, _) && _numbered.Contains(stem));

    private static string NameOf(CatalogEntry entry) => entry.BelongsToProgram ? entry.Name : entry.Kind;

    private static (string Stem, long Number)? Split(string group, char separator) =>
        group.LastIndexOf(separator) is > 0 and var end
        && long.TryParse(group.AsSpan(end + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? (group[..end], number)
            : null;

    private StoredReplica Read(string journal, bool isCatalog) => Wait(StoredReplicas.ReadAsync(_system, journal, isCatalog));

    private static T Wait<T>(Task<T> read)
    {
        try
        {
#pragma warning disable VSTHRD002, RS0030 // No actor runs on the thread that starts the host.
            return read.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002, RS0030
        }
        catch (IOException e)
        {
            throw new RaftConfigurationException($"{e.Message} Check its disk or its database.", e);
        }
    }
}
