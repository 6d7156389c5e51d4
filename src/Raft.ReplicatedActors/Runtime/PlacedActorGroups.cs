using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Delivery;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The placed groups of actors, with the parts that move slots between them. Thread-safe.</summary>
internal sealed class PlacedActorGroups : IActorGroups
{
    private readonly NamedActors _actors;
    private readonly IActorEnvironment _process;
    private readonly IPlacedSet _set;
    private readonly MoveSteps _steps;
    private readonly Action<string> _onHandoffWaits;

    /// <param name="actors">The actors.</param>
    /// <param name="process">The process.</param>
    /// <param name="set">The groups.</param>
    public PlacedActorGroups(NamedActors actors, IActorEnvironment process, IPlacedSet set)
    {
        (_actors, _process, _set, _steps) = (actors, process, set, new MoveSteps(actors.Count, set.ClientOf));
        _onHandoffWaits = ActorLog.OnChange(OnWaiting);
    }

    public IHostedSet Set => _set;

    public SlotRoutes Routes { get; } = new();

    public int Limit => ActorSlots.MaxGroups;

    public ActorSlots Slots => new(_set, _steps, _process.Stopping);

    private ILogger Log => ActorLog.Of(_process.Services);

    public IRaftClient ClientOf(int group) => _set.ClientOf(group);

    public ActorHost Complete(ActorHost host) => host with
    {
        SendHandoff = handoff => _process.Run(() => SendAsync(handoff)),
        Routes = Routes,
        AreSlotsRepaired = generation => SlotRepair.IsDone(_set, host.Group!.Value, generation),
        NameOfGroup = _set.NameOf,
        MoveLimits = _actors.MoveLimits,
    };

    public Task<bool> BeganWithSeveralAsync(CancellationToken cancellationToken) => _set.BeganWithSeveralAsync(cancellationToken);

    /// <summary>The replicas start later, when the process has read the catalogue.</summary>
    public Task CheckOwnDataAsync() => Task.CompletedTask;

    public void Start(Func<int, DeliverEffects> effectsOf)
    {
        _set.DeliverFromEachReplica(effectsOf);
        _process.Run(() => _set.RunAsPlannerAsync(PlanAsync, _process.Stopping));
        _process.Run(FollowNoteAsync);
    }

    private void OnWaiting(string why) => ActorLog.SlotsWait(Log, _actors.Name, why);

    /// <summary>Takes slots that have left a group which this process leads to their target.</summary>
    private Task SendAsync(SlotHandoff handoff)
    {
        var sender = new HandoffSender(_steps, _set.Settings.Client.MaxCommandBytes, _process.PauseAsync)
        {
            OnObstacle = (_, why) =>
                _onHandoffWaits($"From {_set.NameOf(handoff.Source)} to {_set.NameOf(handoff.Move.Target)}: {why}"),
        };
        var stopping = _process.Stopping;
        return sender.SendAsync(handoff with { IsWanted = () => !stopping.IsCancellationRequested && handoff.IsWanted() });
    }

    /// <summary>
    /// Adds groups and begins moves. A planner that has learned the number of groups from others can't declare the first groups
    /// when placement is turned on, and must not add empty ones with their names.
    /// </summary>
    private async Task PlanAsync(CancellationToken leads)
    {
        await _process.WaitAsync(_actors.Count.Known.WaitAsync(leads)).ConfigureAwait(false);
        if (_set.Count < _steps.Groups)
            OnWaiting($"The system group lacks {_set.NameOf(_set.Count)}: set Groups to {_steps.Groups}.");
        await _set.WhenAsync(() => _set.Count >= _steps.Groups, leads).ConfigureAwait(false);
        var settings = _set.Settings;
        var time = new SlotRetryOptions(settings.Client.RequestTimeout, () => _process.Now, _process.PauseAsync);
        var mover = new SlotMover(_set, _steps, _actors.MaxGroups, time)
        {
            SplitAtBytes = settings is { IsQuotaAutomatic: true } or { MaxStateBytes: 0 } ? _actors.SplitAtBytes : 0,
            SplitAfter = _actors.SplitAfter,
            OnObstacle = ActorLog.OnChange(OnWaiting),
            OnSpread = groups => ActorLog.SlotsSpread(Log, _actors.Name, groups),
        };
        await mover.RunAsync(leads).ConfigureAwait(false);
    }

    /// <summary>Takes over the routes that the planner publishes.</summary>
    private async Task FollowNoteAsync()
    {
        for (var note = default(SetNote); ;)
        {
            await _set.WhenAsync(() => _set.Note.Version != note.Version, _process.Stopping).ConfigureAwait(false);
            note = _set.Note;
            Routes.Replace(SlotMap.Of(SlotsNote.Parser.ParseFrom(note.Bytes.Span).Owners));
        }
    }
}
