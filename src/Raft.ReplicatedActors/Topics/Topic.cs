using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Topics;

/// <summary>The base of a class of topics. That class only gives them a name, and has no members of its own.</summary>
/// <example>
/// <code>
/// public sealed class Prices : Topic&lt;PriceChanged&gt;;
/// // …
/// await actors.Get&lt;ITopic&lt;PriceChanged&gt;&gt;("gold").PublishAsync(new PriceChanged(2400));
/// </code>
/// </example>
/// <typeparam name="TEvent">The class of the events, or a base class or interface of several.</typeparam>
public abstract class Topic<TEvent> : ReplicatedActor<TopicState>, ITopic<TEvent>
{
    private ActorJob Job => Context.Scope as ActorJob
        ?? throw new InvalidOperationException($"{GetType().Name} runs only in a node or in the test host: use Get.");

    /// <inheritdoc/>
    public Task PublishAsync(TEvent value, CancellationToken cancellationToken = default)
    {
        var job = Job;
        if (!job.Sequencer.KeepsRecords) throw Outcomes.Unreadable(ActorContext.NotYet("A topic").Message).ToException();
        Context.Publish(value!);
        new TopicSender(job, State).Publish(value!);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task DeleteAsync(CancellationToken cancellationToken = default)
    {
        var name = $"{Job.Kind.Name} '{Context.Name}'";
        if (State.Backlog.Count > 0)
            throw Outcomes.CallRefused($"{name} has events that it has not passed on yet: delete it later.").ToException();
        if (State.Subscribers.Count > 0)
            throw new ActorRefusedException($"{name} can't be deleted while it has {State.Subscribers.Count} subscribers.");
        Context.Delete();
        return Task.CompletedTask;
    }

    internal ChangeSubscription Handle(ChangeSubscription change) => new TopicSubscribers(Job, State).Change(change);

    internal void Handle(PassOn _) => new TopicSender(Job, State).SendBatch();
}
