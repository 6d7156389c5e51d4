using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>
/// Asks the processes of a service without placement whether it has further groups, although its first group is empty
/// (docs/design/actors.md).
/// </summary>
/// <param name="self">This process, which knows of none.</param>
/// <param name="findVoters">Returns the voters of the first group, and whether they are those with which it was formed.</param>
/// <param name="ask">Returns the reports of the processes that answer.</param>
internal sealed class GroupCountPoll(
    NodeId self,
    Func<CancellationToken, Task<(IReadOnlyList<NodeId> Voters, bool AreFirst)>> findVoters,
    Func<CancellationToken, Task<IReadOnlyList<ProcessCalls>>> ask)
{
    /// <exception cref="RaftUnavailableException">Too few processes answer.</exception>
    public async Task<bool> HasFurtherGroupsAsync(CancellationToken cancellationToken)
    {
        var (voters, areFirst) = await findVoters(cancellationToken).ConfigureAwait(false);
        var reports = voters.All(voter => voter == self) ? [] : await ask(cancellationToken).ConfigureAwait(false);
        if (reports.Any(report => !report.HasGroups || report.Groups > GroupCount.Default)) return true;

        // A group with data is known to a majority of the first voters. After a recovery, only one voter may know it.
        NodeId[] silent = [.. voters.Where(voter => voter != self && reports.All(report => report.Node != voter.Value))];
        var dispensable = areFirst ? (voters.Count - 1) / 2 : 0;
        if (silent.Length <= dispensable) return false;
        throw new RaftUnavailableException(
            $"The number of groups is not known, because there is no answer from {string.Join(", ", silent)}: "
            + "start all processes, or set Groups.");
    }
}
