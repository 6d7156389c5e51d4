using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Raft.ReplicatedActors;

/// <summary>What replicated actors log.</summary>
internal static partial class ActorLog
{
    [LoggerMessage(1, LogLevel.Error, "A handler of {Actor} failed; its state is unchanged.")]
    public static partial void HandlerFailed(ILogger log, Exception exception, string actor);

    [LoggerMessage(167, LogLevel.Error, "The stateless worker {Worker} failed.")]
    public static partial void WorkerFailed(ILogger log, Exception exception, string worker);

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "{Actor} did not handle {Message}, which another actor or a reminder sent without ifRefused: {Why}")]
    public static partial void MessageLost(ILogger log, string actor, string message, string why);

    [LoggerMessage(3, LogLevel.Error, "This process can't use the replicated actors {Name}. {Why}")]
    public static partial void WrongOptions(ILogger log, string name, string why);

    [LoggerMessage(
        4,
        LogLevel.Information,
        "The actors of {Group} have switched: only the leader runs their handlers, and earlier releases can't run this group.",
        EventName = "Switched")]
    public static partial void Upgraded(ILogger log, string group);

    [LoggerMessage(
        5,
        LogLevel.Warning,
        "The actors of {Group} are from release 0.2, and take no commands until their replicas are compared. Start or remove the "
        + "members that are down.",
        EventName = "SwitchWaits")]
    public static partial void UpgradeWaits(ILogger log, string group);

    [LoggerMessage(
        8,
        LogLevel.Warning,
        "This node had stored {Actor} and {Others} more actors differently than the leader. Its copies are now in {Path}.")]
    public static partial void Replaced(ILogger log, string actor, int others, string path);

    [LoggerMessage(
        9,
        LogLevel.Error,
        "This node had stored {Actor} differently than the leader, and could not keep its copy (hash {Hash:x16}): {Why}")]
    public static partial void ReplacedAndLost(ILogger log, string actor, ulong hash, string why);

    [LoggerMessage(40, LogLevel.Warning, "This process can't use {Folder} to note a handler that ends it: {Why}")]
    public static partial void NoMarker(ILogger log, string folder, string why);

    [LoggerMessage(50, LogLevel.Warning, "The slots of {Name} can't move now; this process keeps trying. {Why}")]
    public static partial void SlotsWait(ILogger log, string name, string why);

    [LoggerMessage(51, LogLevel.Information, "The slots of {Name} are spread evenly over {Groups} groups.")]
    public static partial void SlotsSpread(ILogger log, string name, int groups);

    [LoggerMessage(
        70,
        LogLevel.Information,
        "The actors of {Group} now keep failed messages and the shapes of their data; earlier releases can't run this group.")]
    public static partial void FormatRaised(ILogger log, string group);

    [LoggerMessage(
        71,
        LogLevel.Error,
        "{Actor} has parked {Message} after {Attempts} attempts; later messages of its sender wait until it is resent or "
        + "discarded. {Why}")]
    public static partial void Parked(ILogger log, string actor, string message, int attempts, string why);

    [LoggerMessage(74, LogLevel.Warning, "{Actor} has refused {Message}, which is kept until it is resent or discarded. {Why}")]
    public static partial void Refused(ILogger log, string actor, string message, string why);

    [LoggerMessage(72, LogLevel.Warning, "Messages of {Group} wait for a build that can handle them. {Why}")]
    public static partial void MessagesWait(ILogger log, string group, string why);

    [LoggerMessage(73, LogLevel.Error, "This build can't use some data of {Group}, and leaves it alone. {Why}")]
    public static partial void Misread(ILogger log, string group, string why);

    [LoggerMessage(100, LogLevel.Error, "Work outside the handlers of {Group} has no effect.")]
    public static partial void LateWork(ILogger log, Exception exception, string group);

    [LoggerMessage(101, LogLevel.Warning, "{Why} This is logged once.")]
    public static partial void FieldsReset(ILogger log, string why);

    [LoggerMessage(
        130,
        LogLevel.Warning,
        "Each command of {Actor} reads and writes {Size}, and the largest part is {Member}. If that is a collection, make it a "
        + "StoredList, StoredDictionary or StoredQueue. This is logged once for each class.")]
    public static partial void LargeState(ILogger log, string actor, string size, string member);

    [LoggerMessage(131, LogLevel.Information, "The indexes of {Kind} in {Group} have {Indexed} of {Actors} actors.")]
    public static partial void IndexProgress(ILogger log, string kind, string group, long indexed, long actors);

    [LoggerMessage(132, LogLevel.Error, "Searches of {Group} by an index are refused. {Why}")]
    public static partial void IndexBlocked(ILogger log, string group, string why);

    [LoggerMessage(136, LogLevel.Warning,
        "The leader of {Group} has corrected the index {Index}, whose values depend on more than its code and the state. Give "
        + "all nodes the same settings, and raise its Version when you change them.")]
    public static partial void IndexCorrected(ILogger log, string group, string index);

    [LoggerMessage(133, LogLevel.Information, "The projection {Name} begins a pass over all actors, because {Why}.")]
    public static partial void ProjectionPass(ILogger log, string name, string why);

    [LoggerMessage(134, LogLevel.Warning, "The projection {Name} has failed, and is tried again.")]
    public static partial void ProjectionFailed(ILogger log, Exception exception, string name);

    [LoggerMessage(
        135,
        LogLevel.Information,
        "The actors of {Group} can now have indexes, projections and stored collections; earlier releases can't run this group.")]
    public static partial void RowsEnabled(ILogger log, string group);

    [LoggerMessage(137, LogLevel.Warning, "This build can't answer some queries, which is logged once. {Why}")]
    public static partial void QueryUnsupported(ILogger log, string why);

    [LoggerMessage(140, LogLevel.Warning, "An attempt of {Step} in the workflow {Workflow} has failed.")]
    public static partial void StepFailed(ILogger log, Exception exception, string workflow, string step);

    [LoggerMessage(141, LogLevel.Error, "The workflow {Workflow} is paused until a deploy or an operator resumes it. {Why}")]
    public static partial void WorkflowPaused(ILogger log, Exception? exception, string workflow, string why);

    [LoggerMessage(
        142,
        LogLevel.Warning,
        "The workflow {Workflow} has {Steps} steps and pauses at {MaxSteps}. If it loops, let it use ContinueWith.")]
    public static partial void LongHistory(ILogger log, string workflow, int steps, int maxSteps);

    /// <summary>Returns a function that passes on each text that differs from the one before. Thread-safe.</summary>
    public static Action<string> OnChange(Action<string> log)
    {
        string? last = null;
        return text =>
        {
            if (Interlocked.Exchange(ref last, text) != text) log(text);
        };
    }

    /// <summary>Returns a function that passes on each of the first hundred texts once. Thread-safe.</summary>
    public static Action<string> OnceEach(Action<string> log)
    {
        const int MaxTexts = 100;
        var seen = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        return text =>
        {
            if (!seen.ContainsKey(text) && seen.Count < MaxTexts && seen.TryAdd(text, true)) log(text);
        };
    }

    /// <summary>Returns the log of replicated actors.</summary>
    public static ILogger Of(IServiceProvider services) =>
        new PrintableLogger(services.GetRequiredService<ILoggerFactory>().CreateLogger("Raft.ReplicatedActors"));
}
