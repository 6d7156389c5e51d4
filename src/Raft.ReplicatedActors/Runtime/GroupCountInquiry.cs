using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>
/// Finds out the number of groups for a process that has neither the option nor data. Every service has the first group, and its
/// first command decides the number, so all processes learn the same (docs/design/actors.md).
/// </summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="first">The client of the first group.</param>
/// <param name="hasFurtherGroups">Says whether a service whose first group is empty began with several all the same.</param>
internal sealed class GroupCountInquiry(
    ActorCatalog catalog, IRaftClient first, Func<CancellationToken, Task<bool>> hasFurtherGroups)
{
    /// <exception cref="RaftClientException">The group does not answer.</exception>
    /// <exception cref="ActorRefusedException">The group refuses this process.</exception>
    public async Task LearnAsync(CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(cancellationToken).ConfigureAwait(false);
        if (stored is not > 0)
        {
            var isFormer = stored is null || await hasFurtherGroups(cancellationToken).ConfigureAwait(false);
            stored = await StartAsync(isFormer ? GroupCount.FormerDefault : GroupCount.Default, cancellationToken)
                .ConfigureAwait(false);
        }

        catalog.Count.OnStored(group: 0, stored.Value);
    }

    /// <returns>0 if the group is empty; null if its leader runs a release that can't say.</returns>
    private async Task<int?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var query = new ActorQuery { Locate = new LocateActor() };
            return (await first.AskAsync(query, ActorLocation.Parser, ReadConsistency.Linearizable, cancellationToken)
                .ConfigureAwait(false)).Groups;
        }
        catch (RequestRefusedException)
        {
            return null;
        }
    }

    /// <returns>The number that the group has afterwards. Another process may have started it first.</returns>
    private async Task<int> StartAsync(int groups, CancellationToken cancellationToken)
    {
        var command = new ActorCommand { Groups = groups, Version = catalog.Version, Start = new Empty() };
        var applied = await first.ProposeAsync(command.ToByteArray(), cancellationToken).ConfigureAwait(false);
        try
        {
            _ = Outcomes.ResultOf(applied.Result);
            return groups;
        }
        catch (ActorRefusedException)
        {
            if (await ReadAsync(cancellationToken).ConfigureAwait(false) is > 0 and var stored) return stored;
            throw;
        }
    }
}
