using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>What the actors of a service are doing.</summary>
/// <param name="Oldest">
/// One command for each actor: the 50 oldest, the oldest first, and then up to 10 slow ones with the most calls behind them.
/// </param>
/// <param name="Count">The number of actors that run a command, or have one that can't begin.</param>
/// <param name="Postponed">The postponed messages and reminders; at most 10 of each process.</param>
/// <param name="SilentGroups">
/// The groups of which nothing is known: they have no leader, or it is silent or runs an earlier release.
/// </param>
public sealed record RunningCommands(
    IReadOnlyList<RunningCommand> Oldest,
    long Count,
    IReadOnlyList<PostponedMessage> Postponed,
    IReadOnlyList<string> SilentGroups)
{
    /// <summary>The number of slow commands, listed or not.</summary>
    public long SlowCount { get; init; }

    /// <summary>The number of postponed messages and reminders, listed or not.</summary>
    public long PostponedCount { get; init; }
}

/// <summary>The command that an actor runs, or its next one if that can't begin.</summary>
/// <param name="Actor">The actor.</param>
/// <param name="Group">The Raft group that hosts the actor.</param>
/// <param name="Method">The name of the command.</param>
/// <param name="Age">For how long it has run, or has been unable to begin.</param>
/// <param name="IsSlow">Whether that is 10 seconds, or a third of the handlers' time limit.</param>
/// <param name="Awaits">What it waits for.</param>
/// <param name="Awaited">The actors that it waits for; at most 4.</param>
/// <param name="Behind">The number of calls that are queued behind it.</param>
public sealed record RunningCommand(
    ActorAddress Actor,
    string Group,
    string Method,
    TimeSpan Age,
    bool IsSlow,
    CommandWait Awaits,
    IReadOnlyList<ActorAddress> Awaited,
    int Behind)
{
    /// <summary>
    /// The commands that hold it up, each waiting for the next, so that the last is the cause. Of several awaited actors, this
    /// follows the one with the oldest command. The commands in it have no chain of their own.
    /// </summary>
    public IReadOnlyList<RunningCommand> Chain { get; init; } = [];

    internal static RunningCommand Of(RunningInGroup command, string group) => new(
        AddressOf(command.Key),
        group,
        command.Method,
        TimeSpan.FromTicks(command.Age),
        command.IsSlow,
        (CommandWait)command.Wait,
        [.. command.Awaited.Select(AddressOf)],
        command.Behind);

    internal static ActorAddress AddressOf(string key)
    {
        var (kind, name) = ActorKey.Parse(key);
        return new ActorAddress(kind, name);
    }
}

/// <summary>What a command waits for.</summary>
public enum CommandWait
{
    /// <summary>Its own code, which computes, or awaits something other than an actor's method.</summary>
    Code = WaitInGroup.Code,

    /// <summary>A call of another actor.</summary>
    Call = WaitInGroup.Call,

    /// <summary>A query of another actor. Queries run beside commands, so a chain ends here.</summary>
    Query = WaitInGroup.Query,

    /// <summary>A lock that a transaction has.</summary>
    Lock = WaitInGroup.Lock,

    /// <summary>Memory for the actor's state.</summary>
    Memory = WaitInGroup.Memory,

    /// <summary>A free thread.</summary>
    Thread = WaitInGroup.Thread,

    /// <summary>The commit of earlier log entries.</summary>
    Commit = WaitInGroup.Commit,

    /// <summary>The end of a planned change, such as a transfer of the leadership, a move or a backup.</summary>
    Handover = WaitInGroup.Handover,

    /// <summary>The restart of a process that has begun the command, and can say whether it ended within it.</summary>
    Restart = WaitInGroup.Restart,
}

/// <summary>A message or a reminder that is put off, because its handler may have ended a process.</summary>
/// <param name="Actor">The receiver.</param>
/// <param name="Method">The name of the command.</param>
/// <param name="Reminder">The name of the reminder; null for the message of an actor.</param>
/// <param name="Until">When it runs again at the latest.</param>
/// <param name="Why">The reason, as a sentence.</param>
public sealed record PostponedMessage(ActorAddress Actor, string Method, string? Reminder, DateTimeOffset Until, string Why)
{
    internal static PostponedMessage Of(PostponedInGroup message) => new(
        RunningCommand.AddressOf(message.Key),
        message.Method,
        message.Reminder.Length > 0 ? message.Reminder : null,
        DateTimeOffset.FromUnixTimeMilliseconds(message.Until),
        message.Why);
}
