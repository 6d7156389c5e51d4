using Akka.Actor;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Hosting;

/// <summary>Follows the leaders of all groups, as the nodes of one process report them on its event stream.</summary>
internal sealed class LeaderWatch : MinimalActorRef
{
    private readonly Lock _lock = new();
    private readonly Dictionary<GroupId, NodeId?> _leaders = [];
    private readonly List<(Func<IReadOnlyDictionary<GroupId, NodeId?>, bool> IsMet, TaskCompletionSource Met)> _waiting = [];

    public override ActorPath Path { get; } = new RootActorPath(new Address("akka", "test")) / "leaders";

    public override IActorRefProvider Provider => throw new NotSupportedException("There is no ActorSystem.");

    /// <summary>Waits until the leaders of the groups meet a condition.</summary>
    public Task WhenAsync(Func<IReadOnlyDictionary<GroupId, NodeId?>, bool> isMet)
    {
        var met = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _waiting.Add((isMet, met));
            Check();
        }

        return met.Task.WaitAsync(TestHost.Patience);
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is not RoleChanged change) return;
        lock (_lock)
        {
            _leaders[change.Group] = change.Leader;
            Check();
        }
    }

    private void Check()
    {
        foreach (var (_, met) in _waiting.Where(waiting => waiting.IsMet(_leaders))) met.TrySetResult();
    }
}
