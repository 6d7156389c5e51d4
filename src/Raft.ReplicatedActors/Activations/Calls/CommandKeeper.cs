using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Logs that a handler is under way before it sends its first command, so that a restore to any moment can finish it. Until then
/// its actor is <i>reserved</i>, because the handler must see the state of its first run. Used on the turn, for one term.
/// </summary>
internal sealed class CommandKeeper(
    ActorStore store, CommandSequencer sequencer, HandlerScheduler scheduler, IDecidingLeader leader, Action<Activation> wake)
{
    /// <summary>A command that has not run in a whole interval counts as given up by its sender.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>How long an actor stays reserved after a failover. A sender that is alive has come again by then.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly OpenCommands _open = store.Calls.Open;
    private readonly Dictionary<long, Action<bool>> _unsettled = [];
    private readonly Dictionary<ByteString, ActorJob> _running = [];
    private readonly HashSet<ByteString> _resuming = [];

    /// <summary>The commands for which each actor is reserved.</summary>
    private readonly Dictionary<string, List<ByteString>> _reserved = [];

    private HashSet<ByteString> _idle = [];
    private IDisposable? _timer;
    private volatile bool _isOver;

    /// <summary>
    /// A tick never comes again. Saved answers to queries hold only until another command of the actor acts on the same ones, and
    /// their record shares their commit. Thread-safe.
    /// </summary>
    public static bool IsNeededBy(ActorJob job, bool savesAnswers) => (job.Host.IsArchived || savesAnswers) && job.Timer is null;

    /// <summary>Appends a job's record, and then says whether that is committed.</summary>
    public void Open(ActorJob job, Action<bool> onSettled)
    {
        var (id, isOfClient) = (IdOf(job), job is { Command: not null, IsDurable: false, Call.Chain.Count: 0 });
        if (_isOver || job.IsAbandoned || job.Activation.Running != job || (isOfClient && _open.IsFull && !_open.Contains(id)))
        {
            onSettled(false);
            return;
        }

        var opened = new OpenCommand { Id = id, Slot = job.Slot, Actor = job.Key, Revision = job.Before?.Revision ?? 0 };
        (opened.Group, opened.Cluster) = (scheduler.Host.Group ?? 0, leader.Cluster.Value);
        if (!job.IsDurable) AddCommand(opened, job);
        _idle.Remove(id);
        (_running[id], _unsettled[sequencer.Append(new Decision { Opened = opened })]) = (job, onSettled);
        _timer ??= scheduler.Turns.Schedule(Interval, DropIdle);
    }

    /// <summary>Returns the id that a job's decision closes; empty for none. An earlier run may have opened it.</summary>
    public ByteString ClosedBy(ActorJob job)
    {
        var mayBeOpen = _open.Count + _running.Count > 0 && !job.IsIgnored
            && (_reserved.Remove(job.Key) || (job.HasHandler && CallHold.CanCall(job.Handler)));
        return mayBeOpen && IdOf(job) is var id && (_running.Remove(id) || _open.Contains(id)) ? id : ByteString.Empty;
    }

    public void OnSettled(long number, bool isApplied)
    {
        if (_unsettled.Remove(number, out var onSettled)) onSettled(isApplied);
    }

    /// <summary>The term has begun, or actors have arrived: some commands may be from before a restore.</summary>
    public void Resume(bool isNewTerm)
    {
        if (sequencer.IsDrill || _open.Count == 0) return;
        foreach (var command in _open.All.Where(one => (isNewTerm || IsForeign(one)) && !_resuming.Contains(one.Id)).ToArray())
        {
            if (command.Revision != (store.Actors.Find(command.Actor)?.Revision ?? 0)) continue;
            _reserved[command.Actor] = [.. _reserved.GetValueOrDefault(command.Actor) ?? [], command.Id];
            if (!IsForeign(command)) AwaitSender(command);
            else if (!command.Command.IsEmpty && _resuming.Add(command.Id))
                scheduler.Host.Resume(command, () => !_isOver, () => scheduler.Turns.Post(() => AwaitSender(command)));
        }

        _timer ??= scheduler.Turns.Schedule(Interval, DropIdle);
    }

    public bool IsReserved(string actor) => _reserved.Count > 0 && _reserved.ContainsKey(actor);

    /// <summary>Whether a job must come again later. A repetition passes, because the awaited command may be behind it.</summary>
    public bool HoldsBack(ActorJob job) => IsReserved(job.Key) && !_reserved[job.Key].Contains(IdOf(job))
        && (store.AnswerToRepetition(job.Call) ?? store.Calls.FindByContent(job.Call)) is null;

    /// <summary>
    /// Whether a job is the copy that a restore has sent of an awaited command, which its caller has finished meanwhile. Only
    /// such a copy has both an id and a key.
    /// </summary>
    public bool IsLateCopy(ActorJob job) =>
        job is { Call.CallId.IsEmpty: false, Command.HasKey: true } && !_open.Contains(IdOf(job));

    public void End()
    {
        _isOver = true;
        _timer?.Dispose();
        foreach (var number in _unsettled.Keys.ToArray()) OnSettled(number, isApplied: false);
    }

    private static ByteString IdOf(ActorJob job) =>
        UnsafeByteOperations.UnsafeWrap(XxHash128.Hash(Encoding.UTF8.GetBytes($"{job.Identity ?? job.NewIdentity()} {job.Key}")));

    /// <summary>
    /// The calls of a second run get their ids from the key and the bytes of the command, or else from its identity.
    /// </summary>
    private static void AddCommand(OpenCommand opened, ActorJob job)
    {
        var (client, command) = (job.Command!, Entries.ParseCommand(job.Command!.Command)!);
        (command.Call.ShapeId, command.Call.Shape, command.Call.Request) = (job.Call.ShapeId, job.Call.Shape, job.Call.Request);
        if (client.HasKey) opened.Key = client.Identity!.Split('/', 3)[2];
        else if (command.Call.CallId.IsEmpty) command.Call.Identity = job.Identity;
        opened.Command = command.ToByteString();
    }

    private bool IsForeign(OpenCommand command) => !_running.ContainsKey(command.Id)
        && (command.Group, command.Cluster) != (scheduler.Host.Group ?? 0, leader.Cluster.Value);

    /// <summary>Gives up a command that does not come again, so that no restore runs it on top of later ones.</summary>
    private void AwaitSender(OpenCommand command) => scheduler.Turns.Schedule(Grace, () =>
    {
        if (_isOver) return;
        if (HasCome(command)) AwaitSender(command);
        else GiveUp(command);
    });

    private bool HasCome(OpenCommand command) => sequencer.Activations.Find(command.Actor) is { } activation
        && activation.Waiting.Append(activation.Running).Any(job => job is not null && IdOf(job) == command.Id);

    private void GiveUp(OpenCommand command)
    {
        if (_open.Contains(command.Id)) sequencer.Append(new Decision { Closed = command.Id });
        _resuming.Remove(command.Id);
        if (!_reserved.TryGetValue(command.Actor, out var ids) || ids.RemoveAll(command.Id.Equals) == 0 || ids.Count > 0) return;
        _reserved.Remove(command.Actor);
        if (sequencer.Activations.Find(command.Actor) is { } activation) wake(activation);
    }

    private void DropIdle()
    {
        foreach (var (id, _) in _running.Where(one => one.Value.IsEnded).ToArray()) _running.Remove(id);
        OpenCommand[] idle = [.. _open.All.Where(one => !_running.ContainsKey(one.Id) && !_resuming.Contains(one.Id))];
        foreach (var command in idle.Where(one => _idle.Contains(one.Id) && !HasCome(one))) GiveUp(command);
        _idle = [.. idle.Select(one => one.Id)];
        _timer = _open.Count + _running.Count > 0 ? scheduler.Turns.Schedule(Interval, DropIdle) : null;
    }
}
