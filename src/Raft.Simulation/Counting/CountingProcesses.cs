using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Counting;

/// <summary>
/// Runs the real inquiry and poll in the processes that don't know the number of groups. In a service of four groups, those are
/// a minority; the others find the number in their journals, but are slow to start the first group.
/// </summary>
/// <param name="first">The first group.</param>
/// <param name="catalogs">The program's actors.</param>
/// <param name="groups">The number that the service has.</param>
/// <param name="processOf">Returns the real client of a process.</param>
internal sealed class CountingProcesses(
    SimulatedGroup first, ActorCatalogs catalogs, int groups, Func<HostProcess, ActorProcess> processOf)
{
    private const double Answered = 0.6;

    private static readonly TimeSpan LatestStart = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<HostProcess, ActorCatalog> _catalogs = [];
    private readonly SeededRandom _random = first.Random("polls");

    public WorkloadRule Rule { get; } = new("a service keeps its number of groups", first);

    /// <summary>The name of a voter whose process does not know the number; null if there is none.</summary>
    public string? Unaware => first.Members
        .FirstOrDefault(node => node.Host.Process is not { } process || !CatalogOf(process).Count.IsKnown)?.Name;

    /// <summary>Returns the actors as a process has them. The first call starts its work.</summary>
    public ActorCatalog CatalogOf(HostProcess process)
    {
        if (_catalogs.TryGetValue(process, out var known)) return known;
        var catalog = _catalogs[process] = catalogs.Learning();
        if (ListsFurtherGroups(process.Host))
        {
            catalog.Count.Assume(groups);
            var own = processOf(process);
            process.Tasks.Post(_random.Between(TimeSpan.Zero, LatestStart), () => _ = own.Client.StartAsync());
        }
        else
        {
            process.Tasks.Post(() => _ = LearnAsync(process, catalog));
        }

        return catalog;
    }

    public void OnStored(HostProcess process, int group, int stored)
    {
        CatalogOf(process).Count.OnStored(group, stored);
        Require(stored, $"group {group} stores {stored}");
    }

    private bool ListsFurtherGroups(SimulatedHost host)
    {
        var voters = first.Settings.BootstrapExpect > 0 ? first.Settings.BootstrapExpect : first.Settings.Members.Count;
        return groups > GroupCount.Default && host.Nodes[0].Number >= (voters - 1) / 2;
    }

    private async Task LearnAsync(HostProcess process, ActorCatalog catalog)
    {
        var poll = new GroupCountPoll(process.Host.Nodes[0].Settings.NodeId, _ => FindVotersAsync(), _ => AskAsync(process));
        var inquiry = new GroupCountInquiry(catalog, process.ClientOf(first), poll.HasFurtherGroupsAsync);
        while (!catalog.Count.IsKnown)
        {
            try
            {
                await inquiry.LearnAsync(CancellationToken.None).ConfigureAwait(false);
            }
            catch (Exception e) when (e is RaftClientException or ActorRefusedException)
            {
                await process.Tasks.PauseAsync(LongestPoll).ConfigureAwait(false);
            }
        }

        Require(catalog.Groups, $"{process.Host.Nodes[0].Name} has learned {catalog.Groups}");
    }

    /// <summary>Any node that believes that it leads may answer.</summary>
    private Task<(IReadOnlyList<NodeId>, bool)> FindVotersAsync() =>
        first.Nodes.Select(node => node.View.State).FirstOrDefault(state => state is { IsRunning: true, Role: RaftRole.Leader })
            is { Members: { } members }
            ? Task.FromResult<(IReadOnlyList<NodeId>, bool)>((members.VoterIds, !members.IsChanged))
            : throw new RaftUnavailableException("No node leads.");

    private async Task<IReadOnlyList<ProcessCalls>> AskAsync(HostProcess process)
    {
        ProcessCalls[] reports =
        [
            .. first.World.Hosts.Select(host => host.Process).OfType<HostProcess>().Where(_ => _random.Chance(Answered))
                .Select(other => new ProcessCalls
                {
                    Node = other.Host.Nodes[0].Settings.NodeId.Value,
                    Groups = CatalogOf(other).Count.Reported,
                }),
        ];
        await process.Tasks.PauseAsync(_random.Between(TimeSpan.Zero, LongestPoll)).ConfigureAwait(false);
        return reports;
    }

    private void Require(int number, string contradiction)
    {
        if (!Rule.Holds(number == groups)) Rule.Violated($"the number of groups is {groups}", contradiction);
    }
}
