using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>The parts of a group of actors that exist for one term of its leader. Used on the turn.</summary>
internal sealed class Leadership
{
    private readonly ActorStore _store;
    private readonly ActorHost _host;

    public Leadership(ActorStore store, ActorHost host, IDecidingLeader leader, Decider decider)
    {
        (_store, _host, Decider) = (store, host, decider);
        Moves = new LeaderMoves(store, leader, decider);
        Gate = new CommandGate(store, leader, decider, Moves);
        Resync = new LeaderResync(store, leader, decider);
    }

    public Decider Decider { get; }

    public CommandGate Gate { get; }

    public LeaderResync Resync { get; }

    public LeaderMoves Moves { get; }

    public void Begin(ActorCatalog catalog)
    {
        Moves.Begin();
        Gate.Begin();
        _host.Hold.OnTermBegun(
            mayHavePredecessor: _store.LogsDecisions && CallHold.CanCall(catalog),
            age => Decider.Scheduler.Turns.Post(() => Gate.Fence(age)));
        OnReadersChanged();
    }

    public void OnReadersChanged()
    {
        Resync.Review();
        Gate.OnReadersChanged();
    }

    /// <summary>Actors have moved in from another group.</summary>
    public void OnArrived()
    {
        Gate.OnArrived();
        Moves.OnArrived();
    }

    public void OnSettled(Decision decision, bool isApplied)
    {
        if (Decider.Term.Value == decision.Term) Decider.OnSettled(decision.Number, isApplied);
    }

    /// <inheritdoc cref="ActivationTimer.Activate"/>
    public void Activate(ActorKind kind, string name)
    {
        if (_store.LogsDecisions) ActivationTimer.Activate(Decider, kind, name);
    }

    public ActorWaits WaitsOf(string key) => Decider.Cycles.WaitsOf(Decider.Activations.Find(key));

    public void End()
    {
        Decider.End();
        Gate.End();
        Resync.End();
        Moves.End();
        _host.Hold.OnTermEnded();
    }
}
