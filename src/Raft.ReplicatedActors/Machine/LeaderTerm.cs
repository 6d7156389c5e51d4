using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Moves;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Upgrades;

namespace Raft.ReplicatedActors.Machine;

/// <summary>The parts of a group of actors that exist for one term of its leader. Used on the turn.</summary>
internal sealed class LeaderTerm
{
    private readonly ActorStore _store;
    private readonly HandlerScheduler _scheduler;

    public LeaderTerm(ActorStore store, HandlerScheduler scheduler, SlotGate slots, IDecidingLeader leader, int maxIdle)
    {
        (_store, _scheduler) = (store, scheduler);
        Sequencer = new CommandSequencer(scheduler, store, () => slots.AreRepaired(leader.Cluster), leader, maxIdle);
        Moves = new LeaderMoves(store, leader, Sequencer, scheduler);
        Upgrade = new LeaderUpgrade(store, leader, Sequencer, scheduler);
        Gate = new CommandGate(store, leader, scheduler.Catalog, Sequencer, Moves, Upgrade);
        Resync = new LeaderResync(store, leader, Sequencer, scheduler.Turns);
    }

    public LeaderUpgrade Upgrade { get; }

    public CommandSequencer Sequencer { get; }

    public CommandGate Gate { get; }

    public LeaderResync Resync { get; }

    public LeaderMoves Moves { get; }

    public void Begin()
    {
        Moves.Begin();
        Gate.Begin();
        _scheduler.Host.Hold.OnTermBegun(
            mayHavePredecessor: _store.LogsDecisions && CallHold.CanCall(_scheduler.Catalog),
            age => _scheduler.Turns.Post(() => Gate.CutOff(age)));
        OnReadersChanged();
    }

    public void OnReadersChanged()
    {
        Resync.Review();
        Gate.Review();
    }

    /// <summary>Actors have moved in from another group.</summary>
    public void OnArrived()
    {
        Gate.OnArrived();
        Moves.OnArrived();
    }

    public void OnSettled(Decision decision, bool isApplied)
    {
        if (Sequencer.Term.Value == decision.Term) Sequencer.OnSettled(decision.Number, isApplied);
    }

    /// <inheritdoc cref="ActivationTimer.Activate"/>
    public void Activate(ActorKind kind, string name)
    {
        if (_store.LogsDecisions) ActivationTimer.Activate(Sequencer, _scheduler, kind, name);
    }

    public ActorWaits WaitsOf(string key) => Sequencer.Cycles.WaitsOf(Sequencer.Activations.Find(key));

    public void End()
    {
        Sequencer.End();
        Gate.End();
        Upgrade.End();
        Resync.End();
        Moves.End();
        _scheduler.Host.Hold.OnTermEnded();
    }
}
