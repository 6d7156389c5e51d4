using System.Security.Cryptography;
using System.Text;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// The actors to which an actor subscribes. It keeps each as a reminder that is never due, with the message that ends the
/// subscription, so that its deletion can tell them all.
/// </summary>
internal static class Publishers
{
    /// <summary>
    /// Returns the id that tells a subscription from that of an earlier actor with the same name, whose end may still be on its
    /// way. It is the same in each run of a handler.
    /// </summary>
    public static long IdOf(HandlerJob job, ChangePublishers change)
    {
        var name = NameOf(job, change);
        var present = job.Before?.Reminders?.FirstOrDefault(one => one.Name == name).Dated;
        var seed = $"{(job as ActorJob)?.Identity} {name}";
        return present?.Subscription ?? (BitConverter.ToInt64(SHA256.HashData(Encoding.UTF8.GetBytes(seed))) | 1);
    }

    /// <summary>Returns the step by which a subscriber notes or forgets a publisher. This runs the program's codec.</summary>
    /// <exception cref="ActorFailedException">A member of the group can't keep it.</exception>
    public static ActorStep StepOf(HandlerJob job, ChangePublishers change)
    {
        if (!change.IsOn) return new ActorStep { CancelReminder = NameOf(job, change) };
        Subscribers.RequireRelease(job);
        var (catalog, id) = (job.Scheduler.Catalog, IdOf(job, change));
        var end = catalog.KindOf(change.Actor)
            .CallOf(catalog.Codec, change.Name, new ChangeSubscription(change.Event, IsOn: false, id), isQualified: true);
        var step = DatedReminders.Set(NameOf(job, change), DateTimeOffset.MaxValue, period: default, catalog.Shapes.AddId(end));
        (step.RemindAt.Publisher, step.RemindAt.Subscription) = (ActorKey.Of(end.Kind, end.Name), id);
        return step;
    }

    /// <summary>Returns the messages that end the subscriptions of an actor that a change deletes.</summary>
    public static IEnumerable<ActorEffect> EndsOf(ActorJob job, ActorChange change)
    {
        foreach (var reminder in DatedReminders.After(job, change) ?? [])
        {
            if (reminder.Dated is not { Publisher.Length: > 0 } noted) continue;
            var (kind, name) = ActorKey.Parse(noted.Publisher);

            // A program that no longer has subscribers would leave the message waiting for ever.
            if (job.Scheduler.Catalog.Find(kind)?.Find(noted.Type, noted.FullType) is null) continue;
            var call = new Call { Kind = kind, Name = name, Type = noted.Type, FullType = noted.FullType, IfExists = true };
            (call.Message, call.ShapeId, call.Version) = (noted.Message, noted.Shape, job.Version);
            yield return new ActorEffect { Call = call };
        }
    }

    private static string NameOf(HandlerJob job, ChangePublishers change) =>
        $"{change.Event} of {ActorKey.Of(job.Scheduler.Catalog.KindOf(change.Actor).Name, change.Name)}";
}
