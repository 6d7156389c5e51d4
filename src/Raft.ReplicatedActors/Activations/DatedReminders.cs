using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>Writes down reminders with a date as steps of a decision.</summary>
internal static class DatedReminders
{
    private static readonly long LastDate = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The date is rounded up, so that the reminder never comes early.</summary>
    /// <exception cref="ActorDefinitionException">The actor does not handle the command.</exception>
    public static ActorStep Set(ActorJob job, string name, DateTimeOffset date, TimeSpan period, ICommand message)
    {
        var call = job.Kind.CallOf(job.Place.Catalog.Codec, job.Call.Name, message);
        var due = date.ToUnixTimeMilliseconds() + (date.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);
        return new ActorStep
        {
            RemindAt = new DatedReminder
            {
                Name = name,
                Due = Math.Min(due, LastDate),
                Period = (long)period.TotalMilliseconds,
                Type = call.Type,
                Message = call.Message,
            },
        };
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
}
