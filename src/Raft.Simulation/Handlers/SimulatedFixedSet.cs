using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Handlers;

/// <summary>The groups of a run, each with a replica in every process.</summary>
/// <param name="own">The process that uses them.</param>
/// <param name="world">The run.</param>
internal sealed class SimulatedFixedSet(ActorProcess own, SimulatedWorld world) : IFixedSet
{
    public RaftSettings Settings => own.Settings;

    public string NameOf(int number) => world.Groups[number].Settings.Group.Value;

    public IRaftClient ClientOf(int number) =>
        own.Process.ClientOf(world.Groups[number], static () => HandlerRun.Running?.HasUsedClient = true);

    public Task<NodeStatus> GetStatusAsync(int number, TimeSpan timeout)
    {
        var (replica, tasks) = (own.Process.Host.Nodes[number], own.Process.Tasks);
        var answer = new TaskCompletionSource<NodeStatus>();
        void Answer(object? reply) => _ = reply is NodeStatus status
            ? answer.TrySetResult(status)
            : answer.TrySetException(new NoAnswerException($"{replica} has no status."));
        replica.Supervisor!.Tell(
            GetStatus.Instance, new Receiver(replica.SupervisorEndpoint, (reply, _) => tasks.Post(() => Answer(reply))));
        tasks.Post(timeout, () =>
        {
            if (!answer.Task.IsCompleted) Answer(reply: null);
        });
        return answer.Task;
    }

    /// <summary>Any replica that believes that it leads may answer. A real one takes time, too.</summary>
    public async Task<(IReadOnlyList<NodeId> Voters, bool AreFirst)> FindVotersAsync(CancellationToken cancellationToken)
    {
        await own.PauseAsync(Settings.HeartbeatInterval / 10, cancellationToken).ConfigureAwait(false);
        return world.Groups[0].Nodes.Select(node => node.View.State)
            .FirstOrDefault(state => state is { IsRunning: true, Role: RaftRole.Leader }) is { Members: { } members }
            ? (members.VoterIds, !members.IsChanged)
            : throw new RaftUnavailableException("No node leads.");
    }

    public Task DeliverAsync(int number, DeliverEffects effects)
    {
        own.Deliver(number, effects);
        return Task.CompletedTask;
    }
}
