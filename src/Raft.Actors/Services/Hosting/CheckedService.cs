using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Lists the groups on which the readiness of a service's process depends.</summary>
/// <param name="groups">The service's groups.</param>
/// <param name="checks">Those that have a health check. The first one also reports on the groups that have none.</param>
internal sealed class CheckedService(RaftGroups groups, IReadOnlyList<string> checks)
{
    /// <summary>Returns the groups of which the process has a replica, and the first of the others.</summary>
    public IReadOnlyList<CheckedGroup> List()
    {
        var entries = (groups.Cataloged?.Entries ?? []).ToLookup(entry => entry.Id);
        var all = groups.All.Where(served => !entries[served.Id].Any(groups.Runtime.Unused.Contains))
            .Select(served => Describe(served, entries[served.Id].FirstOrDefault()))
            .ToLookup(group => group.Self is not null);
        return [.. all[true], .. all[false].Take(ProcessReadiness.MaxAskedElsewhere)];
    }

    /// <summary>
    /// Returns whether a list has every replica that the process's node of the system group knows of. A process starts them only
    /// after that node has applied the catalogue.
    /// </summary>
    public async Task<bool> IsCompleteAsync(IEnumerable<CheckedGroup> listed)
    {
        if (groups.Catalog is null) return true;
        var own = listed.Where(group => group.Self is not null).Select(group => group.Name).ToHashSet();
        var catalog = CatalogCodec.Typed(groups.GetClient(RaftGroups.SystemGroup));
        using var late = new CancellationTokenSource(ProcessReadiness.Timeout);
        try
        {
            for (var after = 0L; ;)
            {
                var page = await catalog.QueryAsync(new CatalogQuery(after), ReadConsistency.Stale, late.Token)
                    .ConfigureAwait(false);
                if (page.Answer.Entries is not [.., var last]) return true;
                if (page.Answer.Entries.Any(entry => IsHere(entry) && !own.Contains(entry.Name))) return false;
                after = last.Created;
            }
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException)
        {
            // The system group's own result says whether the process has to wait for it.
            return true;
        }
    }

    private bool IsHere(CatalogEntry entry) => entry is { IsDropped: false, IsFormed: true }
        && !groups.Runtime.Unused.Contains(entry)
        && (entry.Placement?.Voters.Contains(groups.Self.Value) ?? entry.IsHostedBy(groups.Self));

    private CheckedGroup Describe(ServedGroup served, CatalogEntry? entry) => Reach(served, entry) with
    {
        Check = checks.Contains(served.Name) ? served.Name : checks[0],
        IsOfProgram = entry?.BelongsToProgram ?? (checks.Contains(served.Name) && served.Group != groups.Catalog),
        NeedsMembership = entry is null,
    };

    private CheckedGroup Reach(ServedGroup served, CatalogEntry? entry)
    {
        var (name, self) = (served.Name, groups.Self);
        if (served.Gateway is not { } gateway)
            return served.Group is { } node ? CheckedGroup.Of(name, node) : new CheckedGroup(
                name,
                self,
                _ => throw new NodeDownException(new NodeDown(self, served.Problem ?? "it has no node", IsHalted: true)),
                _ => Task.FromResult<IReadOnlyList<Monitoring.NodeView>>([]));

        // Where a node is missing, a redirector says why.
        var placed = CheckedGroup.Of(name, gateway);
        var own = served.Group ?? (IRaftGroup)gateway;
        return entry?.Placement?.Voters.Contains(self.Value) ?? served.Group is not null
            ? placed with { Self = self, AskStatus = timeout => own.GetStatusAsync(timeout, self), Node = served.Group }
            : placed;
    }
}
