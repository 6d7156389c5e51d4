using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Moves;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Upgrades;
using Raft.ReplicatedActors.Upkeep;

namespace Raft.ReplicatedActors.Machine;

/// <summary>The parts of a group of actors that exist for one term of its leader. Used on the turn.</summary>
internal sealed class LeaderTerm
{
    private readonly ActorStore _store;
    private readonly HandlerScheduler _scheduler;
    private readonly LeaderUpgrade _upgrade;
    private readonly Sweeper _sweeper;
    private readonly TermReport _report;
    private volatile bool _isOver;

    public LeaderTerm(ActorStore store, HandlerScheduler scheduler, SlotGate slots, IDecidingLeader leader, int maxIdle)
    {
        (_store, _scheduler) = (store, scheduler);
        Sequencer = new CommandSequencer(scheduler, store, () => slots.AreRepaired(leader.Cluster), leader, maxIdle);
        Moves = new LeaderMoves(store, leader, Sequencer, scheduler);
        _upgrade = new LeaderUpgrade(store, leader, Sequencer, scheduler);
        Gate = new CommandGate(store, leader, scheduler.Catalog, Sequencer, Moves, _upgrade);
        Sequencer.Records.Accept = Gate.Accept;
        Resync = new LeaderResync(store, leader, Sequencer, scheduler.Turns);
        Indexes = new IndexBuilder(store, Sequencer, scheduler);
        _sweeper = new Sweeper(store, Sequencer, scheduler, Indexes);
        _report = new TermReport(Sequencer, scheduler, store);
    }

    public CommandSequencer Sequencer { get; }

    public CommandGate Gate { get; }

    public LeaderResync Resync { get; }

    public LeaderMoves Moves { get; }

    public IndexBuilder Indexes { get; }

    /// <param name="awaitsFormat">Whether handlers may be half done without a record. Thread-safe.</param>
    public void Begin(Func<bool> awaitsFormat)
    {
        _report.Begin();
        Moves.Begin();
        Gate.Begin();
        Sequencer.Resumptions.ResumeAll();
        _scheduler.Host.Hold.OnTermBegun(awaitsFormat);
        OnReadersChanged();
        Indexes.Review();
        _sweeper.Begin();
        if (!Sequencer.IsDrill) _scheduler.Host.OnLeading(() => !_isOver);
    }

    public void OnReadersChanged()
    {
        Resync.Review();
        Gate.Review();
    }

    /// <summary>Actors have moved in from another group.</summary>
    public void OnArrived()
    {
        Moves.OnArrived();
        Indexes.OnArrived();
        Sequencer.Resumptions.ResumeAll();
        _sweeper.Begin();
    }

    /// <summary>The decision is of this term, which begins after all earlier entries and ends before any later one.</summary>
    public void OnSettled(Decision decision, bool isApplied, ReadOnlyMemory<byte> answer = default)
    {
        Sequencer.OnSettled(decision.Number, isApplied, answer);
        Indexes.OnSettled(decision.Number);
        if (decision.Sweep is null) _sweeper.Review();
        else _sweeper.OnSettled();
    }

    /// <inheritdoc cref="ActivationTimer.Activate"/>
    public void Activate(ActorKind kind, string name)
    {
        if (_store.LogsDecisions) ActivationTimer.Activate(Sequencer, _scheduler, kind, name);
    }

    public ActorWaits WaitsOf(string key) => Sequencer.Cycles.WaitsOf(Sequencer.Activations.Find(key));

    public void End()
    {
        _isOver = true;
        _report.End();
        Indexes.End();
        _sweeper.End();
        Sequencer.End();
        _upgrade.End();
        Resync.End();
        Moves.End();
        _scheduler.Host.Hold.OnTermEnded();
    }
}
