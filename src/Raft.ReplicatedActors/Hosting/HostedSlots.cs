using System.Collections.Concurrent;
using Akka.Actor;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Puts the parts that move slots together, in a process whose groups are placed. Thread-safe.</summary>
internal sealed class HostedSlots
{
    private readonly NamedActors _actors;
    private readonly GroupSet _set;
    private readonly ILogger _log;
    private readonly SlotRetryOptions _retry;
    private readonly MoveSteps _steps;
    private readonly HandoffSender _sender;
    private readonly CancellationToken _ends;
    private readonly long _splitAtBytes;

    /// <summary>Saves each call the name of its group.</summary>
    private readonly ConcurrentDictionary<int, IRaftClient> _clients = new();

    /// <param name="system">The ActorSystem, with which all work ends.</param>
    /// <param name="actors">The actors.</param>
    /// <param name="set">Their groups.</param>
    /// <param name="settings">The settings of the groups.</param>
    /// <param name="log">The log of replicated actors.</param>
    public HostedSlots(ActorSystem system, NamedActors actors, GroupSet set, RaftSettings settings, ILogger log)
    {
        var (client, ends) = (settings.Client, new CancellationTokenSource());
        system.RegisterOnTermination(ends.Cancel);
        (_actors, _set, _log, _ends) = (actors, set, log, ends.Token);
        _splitAtBytes = settings is { IsQuotaAutomatic: true } or { MaxStateBytes: 0 } ? actors.SplitAtBytes : 0;
        _retry = new SlotRetryOptions(client.RequestTimeout, () => system.Scheduler.HighResMonotonicClock, Pause.ForAsync);
        _steps = new MoveSteps(actors.Count, ClientOf);
        var waits = ActorLog.OnChange(why => ActorLog.SlotsWait(log, actors.Name, why));
        _sender = new HandoffSender(_steps, client.MaxCommandBytes, Pause.ForAsync)
        {
            OnObstacle = (handoff, why) =>
                waits($"From {actors.NameOf(handoff.Source)} to {actors.NameOf(handoff.Move.Target)}: {why}"),
        };
        Router = new Router(actors.Count, ClientOf, _retry) { Routes = actors.Routes };
        Operations = new ActorSlots(set, _steps, actors.NameOf, _ends);
    }

    public Router Router { get; }

    public ActorSlots Operations { get; }

    /// <summary>Takes slots that have left a group which this process leads to their target.</summary>
    public Task SendAsync(SlotHandoff handoff) => _sender.SendAsync(handoff with
    {
        IsWanted = () => !_ends.IsCancellationRequested && handoff.IsWanted(),
    });

    /// <summary>
    /// Adds groups and begins moves whenever this process leads the system group, and takes over the routes that the planner
    /// publishes.
    /// </summary>
    /// <returns>The work, which ends with the process.</returns>
    public Task[] Start() => [UntilEndAsync(_set.RunAsPlannerAsync(PlanAsync, _ends)), UntilEndAsync(FollowNoteAsync())];

    /// <summary>
    /// A planner that has learned the number of groups from others can't declare the first groups when placement is turned on.
    /// It must not add empty ones with their names.
    /// </summary>
    private async Task PlanAsync(CancellationToken leads)
    {
        await _actors.Count.Known.WaitAsync(leads).ConfigureAwait(false);
        if (_set.Count < _steps.Groups)
            ActorLog.SlotsWait(
                _log, _actors.Name, $"The system group lacks {_actors.NameOf(_set.Count)}: set Groups to {_steps.Groups}.");
        await _set.WhenCountAsync(_steps.Groups, leads).ConfigureAwait(false);
        await NewMover().RunAsync(leads).ConfigureAwait(false);
    }

    private IRaftClient ClientOf(int group) => _clients.GetOrAdd(group, static (number, set) => set.ClientOf(number), _set);

    private SlotMover NewMover() => new(_set, _steps, _actors.MaxGroups, _retry)
    {
        SplitAtBytes = _splitAtBytes,
        SplitAfter = _actors.SplitAfter,
        OnObstacle = ActorLog.OnChange(why => ActorLog.SlotsWait(_log, _actors.Name, why)),
        OnSpread = groups => ActorLog.SlotsSpread(_log, _actors.Name, groups),
    };

    private async Task FollowNoteAsync()
    {
        for (var note = default(SetNote); ;)
        {
            await _set.WhenNoteChangesAsync(note.Version, _ends).ConfigureAwait(false);
            note = _set.Note;
            Router.Routes.Replace(SlotMap.Of(SlotsNote.Parser.ParseFrom(note.Bytes.Span).Owners));
        }
    }

    private async Task UntilEndAsync(Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_ends.IsCancellationRequested)
        {
            // The other processes go on.
        }
    }
}
