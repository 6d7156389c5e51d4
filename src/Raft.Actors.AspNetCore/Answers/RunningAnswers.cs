using System.ComponentModel;
using System.Text.Json.Serialization;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>What the replicated actors of a service are doing.</summary>
internal sealed record RunningAnswer(
    [property: Description("The 50 oldest commands, and then up to 10 slow ones with the most calls behind them.")]
    IReadOnlyList<RunningCommandAnswer> Commands,
    [property: Description("The number of actors that run a command, or have one that can't begin.")] long Count,
    [property: Description("Sentences for the 5 worst causes of slow commands, for 5 postponed messages, and for the rest.")]
    IReadOnlyList<string> Warnings,
    [property: Description("Groups of which nothing is known: they have no leader, or a silent one or an older release.")]
    IReadOnlyList<string> SilentGroups)
{
    public static RunningAnswer Of(RunningCommands running) => new(
        [.. running.Oldest.Select(RunningCommandAnswer.Of)],
        running.Count,
        [.. RunningSentences.OfSlow(running), .. RunningSentences.OfPostponed(running)],
        running.SilentGroups);
}

/// <summary>The command that an actor runs, or its next one if that can't begin.</summary>
internal sealed record RunningCommandAnswer(
    string Kind,
    string Name,
    [property: Description("The Raft group that hosts the actor.")] string Group,
    [property: Description("The name of the command.")] string Method,
    [property: Description("For how long it has run, or has been unable to begin.")] double AgeSeconds,
    [property: Description("Whether that is 10 seconds, or a third of the handlers' time limit.")] bool Slow,
    [property: Description("`code`, `call`, `query`, `lock`, `memory`, `thread`, `commit`, `handover` or `restart`.")]
    string Awaits,
    [property: Description("The same in words, which `awaited` continues.")] string AwaitsText,
    [property: Description("The actors that it waits for; at most 4.")] IReadOnlyList<ActorAddress> Awaited,
    [property: Description("The number of calls that are queued behind it.")] int Behind)
{
    [Description("The commands that hold it up, each waiting for the next; the last is the cause. Absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RunningCommandAnswer>? Chain { get; init; }

    public static RunningCommandAnswer Of(RunningCommand command) => new(
        command.Actor.Kind,
        command.Actor.Name,
        command.Group,
        command.Method,
        command.Age.TotalSeconds,
        command.IsSlow,
        command.Awaits.ToString().ToLowerInvariant(),
        RunningSentences.WaitOf(command),
        command.Awaited,
        command.Behind)
    {
        Chain = command.Chain is [] ? null : [.. command.Chain.Select(Of)],
    };
}

/// <summary>A message or a reminder that is put off, because its handler may have ended a process.</summary>
internal sealed record PostponedAnswer(
    [property: Description("The name of the command.")] string Method,
    [property: Description("The name of the reminder; null for the message of an actor.")] string? Reminder,
    [property: Description("When it runs again at the latest.")] DateTimeOffset Until,
    string Why)
{
    public static PostponedAnswer Of(PostponedMessage message) =>
        new(message.Method, message.Reminder, message.Until, message.Why);
}

/// <summary>Says what holds actors up, in the same words for the doctor, the dashboard and the command line.</summary>
internal static class RunningSentences
{
    private const int Max = 5;

    public static string WaitOf(RunningCommand command) => command.Awaits switch
    {
        CommandWait.Code => "its own code",
        CommandWait.Call => "a call of",
        CommandWait.Query => command.Awaited is [] ? "a query" : "a query of",
        CommandWait.Lock => "a transaction's lock at",
        CommandWait.Memory => "memory",
        CommandWait.Thread => "a free thread",
        CommandWait.Commit => "a commit",
        CommandWait.Handover => "the end of a transfer, a move or a backup",
        CommandWait.Restart => "the restart of a former leader",
        _ => "something that this release does not know",
    };

    /// <summary>Returns a sentence for each of the causes that hold up the most, and one that counts the rest.</summary>
    public static IEnumerable<string> OfSlow(RunningCommands running)
    {
        Jam[] jams =
        [
            .. running.Oldest.GroupBy(command => Jam.CauseOf(command).Actor)
                .Where(family => family.Any(command => command.IsSlow))
                .Select(Jam.Of)
                .OrderByDescending(jam => jam.Victims.Length + jam.Queued)
                .Take(Max),
        ];
        foreach (var (cause, victims, queued) in jams)
        {
            var awaited = string.Join(',', cause.Awaited.Select(actor => $" {NameOf(actor)}"));
            var held = victims switch
            {
                [] => "",
                [var only] => $" It holds up {NameOf(only.Actor)}.",
                _ => $" It holds up {NameOf(victims[0].Actor)} and {Readable.Count(victims.Length - 1, "other actor")}.",
            };
            yield return $"{NameOf(cause.Actor)} has been in {cause.Method} for {Readable.Duration(cause.Age)}, and awaits "
                + $"{WaitOf(cause)}{awaited}.{held}"
                + (queued == 0 ? "" : $" {Readable.Count(queued, "call")} {(queued == 1 ? "is" : "are")} queued.");
        }

        var told = jams.SelectMany(jam => jam.Victims.Append(jam.Cause)).DistinctBy(one => one.Actor).Count(one => one.IsSlow);
        if (running.SlowCount - told is > 0 and var rest)
            yield return $"And {Readable.Count(rest, "more command")} {(rest == 1 ? "is" : "are")} slow.";
    }

    public static IEnumerable<string> OfPostponed(RunningCommands running)
    {
        foreach (var one in running.Postponed.Take(Max))
            yield return $"{(one.Reminder is { } name ? $"The reminder {name} of" : $"A message {one.Method} for")} "
                + $"{NameOf(one.Actor)} is postponed until {one.Until:u}. {one.Why}";
        if (running.PostponedCount - Math.Min(Max, running.Postponed.Count) is > 0 and var rest)
            yield return $"And {Readable.Number(rest)} more "
                + $"{(rest == 1 ? "message or reminder is" : "messages or reminders are")} postponed.";
    }

    private static string NameOf(ActorAddress actor) => $"{actor.Kind} {actor.Name}";

    /// <summary>A command, those that wait for it, and the number of calls behind all of them.</summary>
    private sealed record Jam(RunningCommand Cause, RunningCommand[] Victims, int Queued)
    {
        public static RunningCommand CauseOf(RunningCommand command) => command.Chain is [.., var last] ? last : command;

        public static Jam Of(IEnumerable<RunningCommand> family)
        {
            var cause = CauseOf(family.First());
            RunningCommand[] victims =
                [.. family.SelectMany(one => one.Chain.Prepend(one)).ExceptBy([cause.Actor], one => one.Actor)];
            return new Jam(cause, victims, cause.Behind + victims.Sum(one => one.Behind));
        }
    }
}
