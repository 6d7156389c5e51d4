using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations.Subscriptions;

/// <summary>Ends subscriptions when their publisher or their subscriber is deleted, by a message to the other one.</summary>
internal static class SubscriptionEnds
{
    /// <summary>Returns the messages of an actor that a change deletes. This runs the program's codec.</summary>
    public static IEnumerable<ActorEffect> MessagesOf(ActorJob job, ActorChange change)
    {
        var catalog = job.Catalog;
        foreach (var reminder in DatedReminders.After(job, change) ?? [])
        {
            if (reminder.Dated is not { } subscription || OtherOf(subscription) is not { Length: > 0 } other) continue;
            var (kind, name) = ActorKey.Parse(other);

            // A program that no longer has subscribers would leave the message waiting for ever.
            if (catalog.Find(kind) is not { TakesSubscribers: true } receiver) continue;
            var end = new ChangeSubscription(Event: "", IsOn: false, subscription.Subscription);
            var call = receiver.CallOf(catalog.Codec, name, end, isQualified: true);
            (call.IfExists, call.Version) = (true, job.Version);
            yield return new ActorEffect { Call = call };
        }
    }

    /// <summary>Whether a call is such a message. No filter sees it, since a refusal would keep the subscription.</summary>
    public static bool IsOne(Call call) => call is { IfExists: true, Type: ChangeSubscription.Name };

    /// <summary>Returns the step of such a message; null if its subscription has ended, or another one has replaced it.</summary>
    public static ActorStep? StepOf(HandlerJob job, string sender, long id) =>
        (job.Before?.Reminders ?? [])
            .Where(one => one.Dated is { } subscription && OtherOf(subscription) == sender && subscription.Subscription == id)
            .Select(one => new ActorStep { CancelReminder = one.Name })
            .FirstOrDefault();

    private static string OtherOf(DatedReminder reminder) =>
        reminder.Publisher.Length > 0 ? reminder.Publisher : reminder.Subscriber;
}
