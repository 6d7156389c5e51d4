using Raft.Actors.Applying;
using Raft.Actors.Deciding;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Proposals;

/// <summary>
/// Tells a state machine with leader tasks that its node leads, and queues the commands that these make for the log.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="leader">The leader.</param>
/// <param name="queue">Its proposals.</param>
/// <param name="machine">Its state machine.</param>
/// <param name="wake">Wakes a hibernating group for one entry.</param>
internal sealed class LeaderTaskEntries(
    NodeContext node, LeaderState leader, ProposalQueue queue, StateMachineLink machine, Action wake)
{
    private readonly Queue<ReadOnlyMemory<byte>> _waiting = new();

    public void OnElected()
    {
        var now = node.Now;
        machine.TellAdapter(new BeginLeaderTasks(leader.Term, leader.Clock.At(now), now));
    }

    /// <summary>A command of an earlier term ignores what other leaders have promised since (etcd-io/etcd#15247).</summary>
    public void OnAppend(AppendLeaderCommand task)
    {
        if (task.Term != leader.Term) return;
        _waiting.Enqueue(task.Command);
        Continue();
    }

    /// <summary>Commands wait while the disk takes none, and while the state that they rest on is known to be wrong.</summary>
    public void Continue()
    {
        if (_waiting.Count == 0) return;
        wake();
        if (machine.HasDiverged || (node.Settings.WhyReadOnly() is not null && !node.Settings.Attached.IsOnReserve())) return;
        while (_waiting.TryDequeue(out var command)) queue.EnqueueOwn(command);
    }

    public void OnSteppedDown(Leaving leaving)
    {
        if (leaving == Leaving.Role) machine.TellAdapter(EndLeaderTasks.Instance);
    }
}
