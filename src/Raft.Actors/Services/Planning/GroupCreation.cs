using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;

namespace Raft.Actors.Planning;

/// <summary>Enters groups into the catalogue, with their first replicas. Thread-safe.</summary>
internal sealed class GroupCreation(PlannerContext context)
{
    private bool _hasWarned;

    /// <summary>
    /// Enters the groups that the program names. One that a process has from before placement is entered without members, so
    /// that nobody bootstraps it again; its leader then says where it is.
    /// </summary>
    /// <returns>Whether some were missing.</returns>
    public async Task<bool> DeclareAsync(ClusterStatus cluster)
    {
        var entered = context.Follower.Reader.Entries.Where(entry => entry.IsOfProgram || !entry.IsDropped)
            .Select(entry => entry.Name).ToHashSet();
        CatalogEntry[] missing = [.. context.Process.OfProgram
            .Where(entry => !entered.Contains(entry.Name) && !MayReplace(entry)).Take(PlannerContext.MaxGroupsAtOnce)];
        if (missing.Length == 0 || !cluster.Members.All(node => cluster.Reports.GetValueOrDefault(node)?.HasLooked == true))
            return false;
        var exist = await Task.WhenAll(missing.Select(entry => ExistsAsync(cluster, entry))).ConfigureAwait(false);
        var found = missing.Where((_, i) => exist[i]).Select(entry => new CreateGroup(entry.Name, entry.Kind, [], int.MaxValue));
        var created = Choose(cluster, [.. missing.Where((_, i) => !exist[i])], int.MaxValue).OfType<CreateGroup>();
        await Task.WhenAll(found.Concat(created).Select(
            create => context.SendAsync(new CatalogCommand { Create = create with { IsOfProgram = true } })))
                .ConfigureAwait(false);
        return true;
    }

    /// <summary>Creates a group, unless it exists.</summary>
    /// <exception cref="GroupRefusedException">The group was not created.</exception>
    /// <exception cref="NoAnswerException">Too few processes can take it now.</exception>
    /// <exception cref="Clients.RaftClientException">The system group did not confirm the command.</exception>
    public async Task<CatalogEntry> CreateAsync(string name, string kind, CancellationToken cancellationToken)
    {
        var cluster = await context.GetClusterStatusAsync().ConfigureAwait(false);
        if (cluster.Entries.FirstOrDefault(entry => (entry.Name, entry.Kind) == (name, kind)) is { } present) return present;
        var create = Choose(cluster, [new CatalogEntry(name, kind, Created: 0, [], [])], context.Settings.MaxGroups).Single()
            ?? throw new NoAnswerException($"The group {name} was not created: too few processes answer and can run it.");
        var result = await context.SendAsync(new CatalogCommand { Create = create }, cancellationToken).ConfigureAwait(false);
        return result.Refused is { } why ? throw new GroupRefusedException(why) : result.Entry!;
    }

    /// <summary>
    /// A new group may be the new name of one that the program lacks, and would serve an empty state. A process that has joined
    /// with an empty folder could not know that at its start.
    /// </summary>
    private bool MayReplace(CatalogEntry entry)
    {
        var (process, unused) = (context.Process, NamesAttribute.Split(context.Settings.UnusedGroups));
        var lacking = context.Follower.Reader.Entries.FirstOrDefault(one => one is { BelongsToProgram: true, IsDropped: false }
            && process.OfProgram.All(own => own.Kind != one.Kind) && !process.Uncataloged.Contains(one.Id)
            && !unused.Contains(one.Name));
        if (lacking is not null && !Interlocked.Exchange(ref _hasWarned, true))
            context.Log.Warning(
                "The group {0} is not created while the cluster has the group {1}, which the program does not name. Name it "
                + "again, or list it in raft.unused-groups.",
                entry.Name, lacking.Name);
        return lacking is not null;
    }

    /// <summary>A process that does not use placement yet sends no report, but its node answers.</summary>
    private async Task<bool> ExistsAsync(ClusterStatus cluster, CatalogEntry entry) =>
        cluster.Reports.Values.Any(report => report.Replicas.Any(replica => replica.Group == entry.Id.Value))
        || (await context.Inquiries.AskAllAsync(entry.Id, context.Process.Known.Select(member => member.Id))
            .ConfigureAwait(false)).Length > 0;

    /// <summary>A group begins with fewer replicas than it should have only if the service has fewer processes.</summary>
    private IEnumerable<CreateGroup?> Choose(ClusterStatus cluster, CatalogEntry[] entries, int limit)
    {
        PlannedGroup[] groups =
            [.. entries.Select(
                entry => new PlannedGroup(entry.Name, [], context.Process.ReplicasOf(entry)) { Kind = entry.Kind })];
        var staying = cluster.Members.Count(node => cluster.Table?.Find(node)?.Stays() != false);
        foreach (var (i, voters) in ReplicaPlanner.Place(cluster.ToLayout(), groups).Index())
        {
            string[] members = [.. context.Process.Known.Where(m => voters.Contains(m.Id.Value)).Select(m => m.ToString())];
            yield return members.Length >= Math.Clamp(staying, 1, groups[i].Replicas)
                ? new CreateGroup(entries[i].Name, entries[i].Kind, members, limit) { IsPlaced = true }
                : null;
        }
    }
}
