using Google.Protobuf;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>
/// Starts the handlers of open records again, first in their actors' queues and without their callers. A caller that comes again
/// joins that run. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
internal sealed class Resumptions(ActorStore store, CommandSequencer sequencer, HandlerScheduler scheduler)
{
    private const string OfAnotherUser = "The idempotency key belongs to another caller.";

    /// <summary>How often a recovered group looks whether it can trust its slots.</summary>
    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(1);

    /// <summary>The jobs that have no decision yet, by their actors.</summary>
    private readonly Dictionary<string, ActorJob> _undecided = new(StringComparer.Ordinal);

    /// <summary>The commands of release 0.5 that this leader has seen, with their jobs.</summary>
    private readonly HashSet<ByteString> _seen = [];
    private readonly Dictionary<ActorJob, OpenCommand> _former = [];
    private IDisposable? _awaitsRepair;

    /// <summary>The term has begun, actors have arrived, or the format has risen.</summary>
    public void ResumeAll()
    {
        End();
        if (sequencer.IsDrill || !sequencer.KeepsRecords || store.Records.OpenCount + store.Calls.Open.Count == 0) return;
        if (!sequencer.AreSlotsRepaired)
        {
            _awaitsRepair = scheduler.Turns.Schedule(RepairInterval, ResumeAll);
            return;
        }

        var unattended = store.Records.Open.Where(one => sequencer.Activations.Find(one.Actor) is null or { IsIdle: true });
        foreach (var (actor, head) in unattended.ToArray()) Resume(actor, head);
        foreach (var open in store.Calls.Open.All.Where(one => _seen.Add(one.Id)).ToArray()) Resume(open);
    }

    /// <summary>A job has left its record open: its decision has taken no effect, or a test wants a second run.</summary>
    public ActorJob? Resume(ActorJob ended) =>
        ended is { Record.Parts: > 0, Activation.IsEvicted: false } && !sequencer.IsDrill
        && store.Records.Find(ended.Key, ended.Record.Id) is { Phase: RecordPhase.Open } head
            ? Resume(ended.Key, head)
            : null;

    /// <summary>Returns the resumed job of a command that has come again, which has the command's caller from now on.</summary>
    /// <returns>Null if there is none, or it has a caller.</returns>
    public ActorJob? Join(ActorJob copy)
    {
        if (_undecided.Count == 0 || _undecided.GetValueOrDefault(copy.Key) is not { Command: null } job) return null;
        if (copy.RunsOnlyFilters || copy.RepeatableId != job.RepeatableId || copy.NewIdentity() != job.Identity) return null;
        if (copy.Command is { HasKey: true } && RecordKeeper.OwnerOf(copy.Call) != RecordKeeper.OwnerOf(job.Call))
            copy.Command.Refuse(OfAnotherUser);
        else job.Command = copy.Command;
        return job;
    }

    /// <summary>Refuses the job that is next if its key is that of another user's record. That leaves no entry.</summary>
    public static bool RefusesOtherUser(ActorJob job)
    {
        if (job is not { Command.HasKey: true, Resumed: null, Record.Head: { Answer.IsEmpty: false } head }
            || head.Owner == RecordKeeper.OwnerOf(job.Call))
            return false;
        job.Command.Refuse(OfAnotherUser);
        return true;
    }

    /// <inheritdoc cref="HandlerRecord.Former"/>
    public OpenCommand? FormerOf(ActorJob job) => _former.Count > 0 && _former.Remove(job, out var open) ? open : null;

    /// <summary>No other command may start before the handlers are resumed.</summary>
    public void OnRepaired()
    {
        if (_awaitsRepair is not null) ResumeAll();
    }

    public void OnEnded(ActorJob job)
    {
        if (job.Resumed is not null && _undecided.GetValueOrDefault(job.Key) == job) _undecided.Remove(job.Key);
    }

    public void End()
    {
        _awaitsRepair?.Dispose();
        _awaitsRepair = null;
    }

    private ActorJob? Resume(string actor, RecordHead head)
    {
        RecordStart[] starts = [.. store.Records.PartsOf(actor, head).Select(part => part.Start).OfType<RecordStart>()];
        var call = Call.Parser.ParseFrom(starts[^1].Call);
        if (starts.Length > 1) call.Message = Call.Parser.ParseFrom(starts[0].Call).Message;
        var retried = head.Message is { } kept && store.Inboxes.IsFirst(actor, kept)
            ? store.Inboxes.Of(actor).FirstOf(kept.Lane)
            : null;
        var dated = store.Actors.Find(actor)?.Reminders?.FirstOrDefault(one => one.Name == call.Reminder).Dated;
        if (sequencer.NewResumed(call, starts[^1], dated, retried) is not { } job) return null;
        if (!starts[^1].IsTick && (head.Message is null || retried is not null)) return Start(job);
        if (starts[^1].IsTick) scheduler.LogLost(call, "The tick was interrupted; the commands that it has awaited stay.");
        sequencer.Records.Load(job);
        sequencer.Records.Drop(job);
        sequencer.Wake(job.Activation);
        return null;
    }

    private void Resume(OpenCommand open)
    {
        string[] groups = [scheduler.Host.NameOfGroup?.Invoke(Slot.FirstOwnerOf(open.Slot)) ?? "", scheduler.Host.Name];
        if (FormerJournal.StartOf(open, groups) is not { } start)
        {
            sequencer.Append(new Decision { Closed = open.Id });
            return;
        }

        if (sequencer.NewResumed(Call.Parser.ParseFrom(start.Call), start, dated: null, retried: null) is not { } job) return;
        _former[job] = open;
        if (job.Activation.IsIdle) Start(job);
        else sequencer.Queue(job, isFirst: false);
    }

    private ActorJob Start(ActorJob job)
    {
        _undecided[job.Key] = job;
        sequencer.Queue(job, isFirst: true);
        return job;
    }
}
