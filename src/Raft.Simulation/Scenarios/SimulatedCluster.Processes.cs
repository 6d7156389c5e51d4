using Raft.Simulation.Clusters;

namespace Raft.Simulation.Scenarios;

/// <summary>Starting and ending processes.</summary>
public sealed partial class SimulatedCluster
{
    /// <summary>Starts nodes with what is on their disks.</summary>
    /// <param name="nodes">The nodes; null for all that no actor plays.</param>
    /// <returns>The cluster.</returns>
    public SimulatedCluster Start(string? nodes = null)
    {
        using var turn = TakeTurn();
        foreach (var node in nodes is null ? Group.Nodes.Where(n => !n.View.IsPlayed) : Nodes(nodes)) node.Host.Start("start");
        foreach (var client in Group.Clients.Where(client => !_hasStarted && client.Divert is null)) client.Start();
        _hasStarted = true;
        Settle();
        return this;
    }

    /// <summary>
    /// Cuts the power of machines, at the same moment: nothing runs on them any more. What was not on the disk is lost, except
    /// possibly a write in progress.
    /// </summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    /// <param name="unfinished">What happens to a write in progress; see <see cref="HoldDisk"/>.</param>
    public void Crash(string nodes, UnfinishedWrite unfinished = UnfinishedWrite.Lost)
    {
        using var turn = TakeTurn();
        foreach (var node in Nodes(nodes)) Crash(node, unfinished);
        Settle();
    }

    /// <summary>Crashes the process of the node after its actors have handled a number of further messages.</summary>
    /// <param name="node">The node, such as <c>n1</c>.</param>
    /// <param name="messages">The number of messages, at least 1. Supervisor, node and state machine count together.</param>
    public void CrashAfter(string node, int messages)
    {
        using var turn = TakeTurn();
        var victim = Node(node);
        ArgumentOutOfRangeException.ThrowIfLessThan(messages, 1);
        var process = victim.Process ?? throw Failed($"{victim} is expected to run", "it is down");
        process.DieAfter(messages, () => Crash(victim, UnfinishedWrite.Lost));
    }

    /// <summary>Stops nodes gracefully: their clients get replies, then their processes end.</summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    public void Stop(string nodes)
    {
        using var turn = TakeTurn();
        foreach (var node in Nodes(nodes))
        {
            if (node.Process is { } process) Group.System.Stop(process.Root);
        }

        Settle();
        foreach (var node in Nodes(nodes)) Crash(node, UnfinishedWrite.Lost);
    }

    /// <summary>Restarts nodes with what is on their disks. A node that still runs loses its power first.</summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    public void Restart(string nodes)
    {
        using var turn = TakeTurn();
        Crash(nodes);
        foreach (var node in Nodes(nodes)) node.Host.Start("restart");
        Settle();
    }

    /// <summary>Pauses the processes of nodes until <see cref="Resume"/>. Messages to them wait.</summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    public void Pause(string nodes)
    {
        using var turn = TakeTurn();
        foreach (var node in Nodes(nodes).Where(n => n.Process is not null)) Group.Loop.Pause(node.Process!);
        Settle();
    }

    /// <summary>Resumes the processes of nodes, with all messages that waited for them.</summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    public void Resume(string nodes)
    {
        using var turn = TakeTurn();
        foreach (var node in Nodes(nodes).Where(n => n.Process is not null)) Group.Loop.Resume(node.Process!);
        Settle();
    }

    private static void Crash(SimulatedNode node, UnfinishedWrite unfinished)
    {
        node.Disk.KeptAtCrash = unfinished == UnfinishedWrite.Done ? 1 : 0;
        node.Disk.IsHeld = false;
        node.Host.Crash("crash");
    }
}
