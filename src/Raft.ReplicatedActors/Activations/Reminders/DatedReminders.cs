using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Reminders;

/// <summary>Writes down reminders with a date as steps of a decision.</summary>
internal static class DatedReminders
{
    /// <summary>The number of such reminders of one actor. Each change of one costs every node a copy of the list.</summary>
    public const int MaxPerActor = 1000;

    private static readonly long LastDate = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The date is rounded up, so that the reminder never comes early.</summary>
    public static ActorStep Set(string name, DateTimeOffset date, TimeSpan period, Call call)
    {
        var due = date.ToUnixTimeMilliseconds() + (date.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);
        return new ActorStep
        {
            RemindAt = new DatedReminder
            {
                Name = name,
                Due = Math.Min(due, LastDate),
                Period = (long)period.TotalMilliseconds,
                Type = call.Type,
                FullType = call.FullType,
                Message = call.Message,
                Shape = call.ShapeId,
                Request = call.Request,
                Link = call.Link,
            },
        };
    }

    /// <summary>Returns reminders among which are all those with a date that an actor has after a change.</summary>
    public static IReadOnlyList<Reminder>? After(ActorJob job, ActorChange change)
    {
        var before = job.Before?.Reminders;
        if (change.Fired.Length == 0 && change.Steps.Count == 0) return before;
        if (before is null && change.Steps.All(step => step.RemindAt is null)) return null;
        var dated = (before ?? []).Where(one => one.Dated is not null).ToDictionary(one => one.Name, StringComparer.Ordinal);
        dated.Remove(change.Fired);
        foreach (var step in change.Steps)
        {
            if (step.RemindAt is { } set) dated[set.Name] = new Reminder(set.Name, Guid.Empty, Due: null) { Dated = set };
            else dated.Remove(step.Remind?.Reminder ?? step.CancelReminder);
        }

        return [.. dated.Values];
    }

    /// <exception cref="ActorDefinitionException">The change leaves the actor too many.</exception>
    public static void RequireRoom(ActorJob job, ActorChange change)
    {
        if (change.Steps.All(step => step.RemindAt is null)) return;
        static long SizeOf(IEnumerable<Reminder>? all) => all?.Sum(one => (long?)one.Dated?.CalculateSize()) ?? 0;
        var (after, (limit, text)) = (After(job, change)!, job.Scheduler.Memory.Lowered(Changes.MaxBytes, "64 MiB"));

        // They are stored with the state, as one value.
        if (SizeOf(after) is var bytes && bytes > Math.Max(limit, Changes.Slack) && bytes > SizeOf(job.Before?.Reminders))
            throw new ActorDefinitionException(
                $"{job.Call.Type} would make the reminders of {job.Call.Kind} grow beyond {text}; its state is unchanged. Give "
                + "them smaller arguments, or spread them over several actors.");
        if (after.Count <= MaxPerActor) return;
        var remedy = after.CountBy(one => RemedyFor(one.Dated!)).MaxBy(one => one.Value).Key;
        throw new ActorDefinitionException(
            $"{job.Call.Type} would give {job.Call.Kind} more than {MaxPerActor} reminders with a date or a period, and "
            + $"subscriptions; its state is unchanged. {remedy}");
    }

    /// <summary>
    /// Gives a periodic reminder that has fired its next date, before any step of its handler. The dates that have passed are
    /// left out, and the others keep their rhythm.
    /// </summary>
    public static void Renew(ActorJob job, ActorChange change)
    {
        if (job.Dated is not { Period: > 0 } fired) return;
        var missed = Math.Max(0, job.UtcNow.ToUnixTimeMilliseconds() - fired.Due) / fired.Period;
        var due = Math.Min(fired.Due + ((missed + 1) * fired.Period), LastDate);
        change.Steps.Add(new ActorStep { RemindAt = new DatedReminder(fired) { Due = due } });
    }

    private static string RemedyFor(DatedReminder many) =>
        many.Subscriber.Length > 0 ? "Publish to a topic, which can have any number of subscribers."
        : many.Publisher.Length > 0 ? "Let the publishers share a topic, and subscribe to that."
        : "Keep the dates in the state, with one reminder for the next.";
}
