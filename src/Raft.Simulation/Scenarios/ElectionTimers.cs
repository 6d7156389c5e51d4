using Raft.Actors.State;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Scenarios;

/// <summary>Holds back the election timers of a scenario, while all other timers run with their real durations.</summary>
internal sealed class ElectionTimers
{
    private readonly List<TimedEvent> _expired = [];

    public ElectionTimers(EventLoop loop) => loop.WrapTimer = Wrap;

    public bool AreHeld { get; set; }

    /// <summary>Fires the timers that have expired meanwhile, unless their nodes have reset them.</summary>
    public void Release()
    {
        AreHeld = false;
        foreach (var timer in _expired.Where(timer => timer.IsDue)) timer.Fire();
        _expired.Clear();
    }

    /// <summary>Akka.NET puts the key of a timer into an envelope of an internal type.</summary>
    private TimedEvent Wrap(object envelope, TimedEvent timer) =>
        envelope.GetType().GetProperty("Key")?.GetValue(envelope) is ElectionTimeout ? new Holdable(this, timer) : timer;

    private sealed class Holdable(ElectionTimers timers, TimedEvent timer) : TimedEvent
    {
        public override bool IsDue => timer.IsDue;

        public override void Fire()
        {
            if (timers.AreHeld) timers._expired.Add(timer);
            else timer.Fire();
        }
    }
}
