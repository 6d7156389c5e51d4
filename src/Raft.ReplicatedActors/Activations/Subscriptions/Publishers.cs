using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations.Subscriptions;

/// <summary>
/// The actors to which an actor subscribes. It notes each as a reminder that is never due, so that its deletion can tell them.
/// </summary>
internal static class Publishers
{
    /// <summary>Returns the id of a noted subscription; 0 if there is none.</summary>
    public static long IdOf(HandlerJob job, ChangePublishers change)
    {
        var name = NameOf(job, change);
        return job.Before?.Reminders?.FirstOrDefault(one => one.Name == name).Dated?.Subscription ?? 0;
    }

    /// <summary>Returns the step by which a subscriber notes or forgets a publisher.</summary>
    /// <exception cref="ActorFailedException">A member of the group can't keep it.</exception>
    public static ActorStep StepOf(HandlerJob job, ChangePublishers change)
    {
        if (!change.IsOn) return new ActorStep { CancelReminder = NameOf(job, change) };
        Subscribers.RequireRelease(job);
        var type = new Call { Type = ChangeSubscription.Name };
        var step = DatedReminders.Set(NameOf(job, change), DateTimeOffset.MaxValue, period: default, type);
        (step.RemindAt.Publisher, step.RemindAt.Subscription) = (KeyOf(job, change), change.Id);
        return step;
    }

    private static string NameOf(HandlerJob job, ChangePublishers change) => $"{change.Event} of {KeyOf(job, change)}";

    private static string KeyOf(HandlerJob job, ChangePublishers change) =>
        ActorKey.Of(job.Catalog.KindOf(change.Actor).Name, change.Name);
}
