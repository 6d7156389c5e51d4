using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>A set of <see cref="FixedGroups"/>. Thread-safe.</summary>
/// <param name="name">The name of the set.</param>
/// <param name="groups">All fixed groups.</param>
internal sealed class FixedSet(string name, FixedGroups groups) : IFixedSet, ILocalReplicas
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    public RaftSettings Settings => Permanent.Settings;

    public RaftGroup Permanent => this[0].Group;

    /// <summary>Only a process that knows the number of groups asks for another group than the first.</summary>
    private StartedGroup this[int number]
    {
        get
        {
            if (number > 0) groups.AddOptional(name);
            return groups[NameOf(number)];
        }
    }

    public string NameOf(int number) => $"{name}-{number}";

    public RaftGroup ReplicaOf(int number) => this[number].Group;

    public IRaftClient ClientOf(int number) => this[number].Client;

    public Task<NodeStatus> GetStatusAsync(int number, TimeSpan timeout) => ReplicaOf(number).GetStatusAsync(timeout);

    public async Task<(IReadOnlyList<NodeId> Voters, bool AreFirst)> FindVotersAsync(CancellationToken cancellationToken)
    {
        try
        {
            var leader = await Permanent.GetMembersAsync(StatusTimeout, cancellationToken).ConfigureAwait(false);
            return ([.. leader.Members.Select(voter => voter.NodeId)], leader.HasFirstMembers);
        }
        catch (RaftGroupException e)
        {
            throw new RaftUnavailableException(e.Message);
        }
    }

    public Task DeliverAsync(int number, DeliverEffects effects) =>
        ReplicaOf(number).DeliverAsync(effects, CancellationToken.None);
}
