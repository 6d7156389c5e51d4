using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// The policy of a service with <c>raft.placement</c> off: every process has a replica of every group. It sends only messages and
/// commands that all releases know (docs/design/groups.md).
/// </summary>
internal sealed class FullReplication(PlannerContext context)
{
    private readonly WriteRates _rates = new();
    private bool _hasRates;

    /// <summary>
    /// Returns the members of a new group, as <c>n1=host:port</c>: the voters of the system group that stay. It waits for their
    /// addresses, because a service has a leader before all its processes have found each other.
    /// </summary>
    /// <exception cref="GroupRefusedException">Neither the leader nor this process has learned an address in time.</exception>
    /// <exception cref="NoAnswerException">The system group has no leader.</exception>
    public static async Task<IReadOnlyList<string>> FirstMembersAsync(
        string name, Func<Task<IEnumerable<MemberStatus>>> askVoters, NodeDirectory directory, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        NoAnswerException? unknown = null;
        string Locate(MemberStatus voter) => voter.Address.Length > 0
            ? $"{voter.NodeId}={voter.Address}"
            : directory.Find(voter.NodeId)?.ToString() ?? throw (unknown = new NoAnswerException(
                $"The group {name} was not created: the address of {voter.NodeId} is not known. Start that node, or remove it."));
        async Task<string[]> AskAsync() =>
            [.. (await askVoters().ConfigureAwait(false)).Where(voter => voter.Phase != MemberPhase.Leaving).Select(Locate)];
        try
        {
            return await LeaderSearch.RepeatAsync(_ => AskAsync(), timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (NoAnswerException e) when (e == unknown)
        {
            throw new GroupRefusedException(e.Message);
        }
    }

    /// <summary>Returns <c>raft.members</c> of a replica. One that is not among the first members asks to be added.</summary>
    /// <param name="entry">The group.</param>
    /// <param name="self">The replica's node; null if its address is unknown.</param>
    /// <exception cref="RaftConfigurationException">An earlier release has recorded an invalid address.</exception>
    public static IReadOnlyList<RaftMember> MembersOf(CatalogEntry entry, RaftMember? self)
    {
        try
        {
            RaftMember[] first = [.. entry.Members.Select(RaftMember.Parse)];
            return self is null || first.Any(member => member.Id == self.Id) ? first : [.. first, self];
        }
        catch (FormatException e)
        {
            throw new RaftConfigurationException(
                $"it was created with the members {string.Join(", ", entry.Members)}, of which one has no valid address, so it "
                + "has no data: drop it and create it again.",
                e);
        }
    }

    /// <summary>
    /// Finds who leads each group. The process's own replicas know that, so no report is needed. The first call finds no groups,
    /// because a rate takes two measurements.
    /// </summary>
    public async Task<Leaderships> FindLeadershipsAsync()
    {
        var (process, settings) = (context.Process, context.Settings);
        var nodes = await context.Inquiries.AskAllAsync(settings.Group, process.Known.Select(m => m.Id)).ConfigureAwait(false);
        var created = context.Follower.Reader.Entries.Where(entry => !entry.IsDropped).Select(entry => entry.Id);
        var own = await Task.WhenAll(process.Uncataloged.Union(created)
            .Select(group => context.Inquiries.AskAllAsync(group, [settings.NodeId]))).ConfigureAwait(false);
        var led = _rates.Measure([.. own.Select(statuses => statuses.FirstOrDefault())], process.Now);
        (led, _hasRates) = (_hasRates ? led : [], true);
        return new(led, nodes.DistinctBy(node => node.NodeId).ToDictionary(node => node.NodeId, node => node.Preference));
    }
}

/// <summary>What the balance of leaderships depends on.</summary>
/// <param name="Groups">The groups.</param>
/// <param name="Nodes">The nodes that answer, and whether they want to lead.</param>
internal sealed record Leaderships(LedGroup[] Groups, IReadOnlyDictionary<NodeId, LeadershipPreference> Nodes);
