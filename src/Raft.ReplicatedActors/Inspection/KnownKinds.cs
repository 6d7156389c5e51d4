using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>The kinds that an operator can name: those of the program, and those that only the groups still have.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="router">Reaches the groups.</param>
internal sealed class KnownKinds(ActorCatalog catalog, Router router)
{
    /// <summary>Returns the names in order.</summary>
    public IEnumerable<string> In(IEnumerable<GroupOverview> groups) => catalog.Kinds.Select(kind => kind.Name)
        .Union(groups.SelectMany(group => group.Kinds.Select(kind => kind.Kind).Concat(group.Inboxes.Select(kind => kind.Kind))))
        .Order(StringComparer.Ordinal);

    /// <exception cref="ActorDefinitionException">There is no such kind.</exception>
    public async Task RequireAsync(string kind, CancellationToken cancellationToken)
    {
        if (catalog.Find(kind) is not null) return;
        var asked = router.Owners.Select(group => OverviewOfAsync(group, ReadConsistency.Stale, cancellationToken));
        string[] kinds = [.. In(await Task.WhenAll(asked).ConfigureAwait(false))];
        if (!kinds.Contains(kind))
            throw new ActorDefinitionException($"There are no actors of the kind {kind}. There are {string.Join(", ", kinds)}.");
    }

    /// <summary>Asks any replica; and the leader too, for a moment, while an index is incomplete.</summary>
    public async Task<GroupOverview> DescribeAsync(int group, CancellationToken stop)
    {
        var near = await OverviewOfAsync(group, ReadConsistency.Stale, stop).ConfigureAwait(false);
        if (!DerivedOverview.IsBuilding(near)) return near;
        using var late = CancellationTokenSource.CreateLinkedTokenSource(stop);
        late.CancelAfter(GroupPoll.Timeout / 4);
        try
        {
            var leader = await OverviewOfAsync(group, ReadConsistency.Linearizable, late.Token).ConfigureAwait(false);
            foreach (var own in near.Indexes)
                own.Problem = leader.Indexes.FirstOrDefault(one => (one.Kind, one.Name) == (own.Kind, own.Name))?.Problem ?? "";
        }
        catch (Exception e) when (e is RaftClientException or OperationCanceledException)
        {
            // The overview must also show a group without a leader.
        }

        return near;
    }

    /// <summary>Every release with actors answers this query.</summary>
    public Task<GroupOverview> OverviewOfAsync(int group, ReadConsistency consistency, CancellationToken stop) =>
        router.ClientOf(group).AskAsync(new ActorQuery { Overview = new Empty() }, GroupOverview.Parser, consistency, stop);
}
