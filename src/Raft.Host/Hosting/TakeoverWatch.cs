using Akka.Cluster;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Joining;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>
/// Watches a node with a shared data folder. The leader records who the voters are. When the process of a voter is gone, the
/// process of a node without a vote takes over the folder of that voter. Without this, new replicas could not go on when the old
/// ones end before all new ones have a vote.
/// </summary>
internal sealed class TakeoverWatch(NodeHost node)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly VotersFile _voters = new(node.Options.DataFolder);
    private readonly HashSet<string> _warnings = [];

    /// <summary>Completes when the process must restart as a voter.</summary>
    /// <param name="cancellationToken">Cancels the watch.</param>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task<Ending> RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
            if (await IsLeaderAsync(cancellationToken).ConfigureAwait(false) is false && FreeVoter() is { } voter)
            {
                RemoveGoneProcesses();
                return new Ending($"{node.Self.Id} has no vote, and no process runs {voter}. This process becomes {voter}.", []);
            }
        }
    }

    /// <summary>
    /// Removes the processes of the free folders from the Akka cluster. As long as it waits for them, no process can join at an
    /// address that another one had, as this one is about to do.
    /// </summary>
    private void RemoveGoneProcesses()
    {
        var gone = SharedDataFolder.NodesWithoutProcess(node.Options.DataFolder);
        var cluster = Cluster.Get(node.System);
        foreach (var member in cluster.State.Members)
        {
            if (ClusterDirectory.NodeOf(member) is { } name && gone.Contains(name)) cluster.Down(member.Address);
        }
    }

    /// <returns>Null if the node does not report it.</returns>
    private async Task<bool?> IsLeaderAsync(CancellationToken cancellationToken)
    {
        try
        {
            var status = await node.Group.GetStatusAsync(Interval, cancellationToken: cancellationToken).ConfigureAwait(false);
            if (status.Role != RaftRole.Leader) return false;
            Record(status);
            return true;
        }
        catch (NodeDownException e)
        {
            return e.Down.IsHalted ? null : false;
        }
        catch (NoAnswerException)
        {
            return null;
        }
    }

    private void Record(NodeStatus leader)
    {
        try
        {
            _voters.Update(leader);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            WarnOnce($"Can't record the voters in {node.Options.DataFolder}: {e.Message}");
        }
    }

    private NodeId? FreeVoter()
    {
        try
        {
            return SharedDataFolder.FreeVoter(node.Options.DataFolder, node.Self.Id, WarnOnce, node.Journals);
        }
        catch (StartupException e)
        {
            WarnOnce(e.Message);
            return null;
        }
    }

    private void WarnOnce(string warning)
    {
        if (_warnings.Count < 64 && _warnings.Add(warning)) ProgramLog.Warn(warning);
    }
}
