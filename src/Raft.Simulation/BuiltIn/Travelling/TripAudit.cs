using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Travelling;

/// <summary>A trip as its caller knows it.</summary>
internal sealed record Order(string Id, Plan Plan)
{
    public bool IsStarted { get; set; }

    /// <summary>The number of the caller's notes that are acknowledged.</summary>
    public int Notes { get; set; }

    public bool MayBeCancelled { get; set; }

    public bool IsCancelled { get; set; }
}

/// <summary>Compares what callers have ordered with what the trips, the desks and the provider have at the end.</summary>
internal sealed class TripAudit(TripRules rules, Planner plans)
{
    public TripRules Rules => rules;

    public Planner Plans => plans;

    public OrderedDictionary<string, Order> Orders { get; } = new(StringComparer.Ordinal);

    public OrderedDictionary<string, Course> Courses { get; } = new(StringComparer.Ordinal);

    public IEnumerable<Course> Open => Courses.Values.Where(course => !course.Stored.HasEnded);

    /// <summary>A child has no order, and its parent may cancel it.</summary>
    public bool MayBeCancelled(string id) => Orders.GetValueOrDefault(id)?.MayBeCancelled != false;

    /// <summary>What was acknowledged must be there. A backup may lack it.</summary>
    public void CheckAcknowledged()
    {
        foreach (var order in Orders.Values.Where(order => order.IsStarted))
        {
            var stored = Courses.GetValueOrDefault(order.Id)?.Stored;
            rules.Whole.Require(stored is not null, $"the start of {order.Id} was acknowledged", "it does not exist");
            if (stored is null) continue;
            var notes = stored.Notes.Count(note => !note.IsOfDesk);
            rules.Signals.Require(notes >= order.Notes, $"{order.Id} has acknowledged {order.Notes} notes", $"it has {notes}");
            rules.Cancellation.Require(
                !order.IsCancelled || stored.IsCancelled || stored.Status == WorkflowStatus.Undone,
                $"the cancellation of {order.Id} was acknowledged",
                $"it is {stored}, and has none in its last run");
        }
    }

    /// <summary>Each trip must have ended, with the effects of each of its runs all there once, or all undone.</summary>
    public void CheckEnds(ActorCatalog catalog, ActorStateMachine[] machines, Provider provider, string when)
    {
        var trips = StoredTrip.AllOf(machines.Select(machine => machine.Store));
        var desks = new ActorStates(catalog, machines).Of<Desk, Bookings>();
        foreach (var (id, trip) in trips)
        {
            rules.Whole.Require(trip.Status is WorkflowStatus.Done or WorkflowStatus.Undone, when, $"{id} is {trip}");
            var areInOrder = trip.Notes.GroupBy(note => note.IsOfDesk)
                .All(notes => notes.Index().All(one => one.Item.Number == one.Index + 1));
            rules.Signals.Require(areInOrder, when, $"{id} has the notes {string.Join(", ", trip.Notes)}");
        }

        foreach (var (id, plan) in Orders.Values)
        {
            var trip = trips.GetValueOrDefault(id);
            var isUndone = trip?.Status == WorkflowStatus.Undone;
            var kept = trip is null ? 0 : plan.Runs().Count() - (isUndone ? plans[trip.Ticket].Runs().Count() : 0);
            rules.Whole.Require(
                !isUndone || MayBeCancelled(id) || plans[trip!.Ticket].HasRefusal(),
                $"nothing refuses or cancels {id}",
                $"it is {trip}");
            foreach (var (number, run) in plan.Runs().Index()) CheckLegs(run, isKept: number < kept, $"{id} is {trip} {when}");
        }

        void CheckLegs(Plan plan, bool isKept, string fact)
        {
            foreach (var leg in plan.Legs())
            {
                if (leg.Child is { } child) CheckLegs(child, isKept, fact);
                if (leg.IsCharged()) Check(leg, "the provider", number => provider.HasDone(number) ? 1 : 0);
                foreach (var desk in leg.Desks())
                    Check(leg, $"desk {desk}", number => desks.GetValueOrDefault(desk)?.Legs.Count(one => one == number) ?? 0);
            }

            void Check(Leg leg, string place, Func<int, int> count)
            {
                var (done, undone) = (count(leg.Number), count(-leg.Number));
                rules.Whole.Require(
                    isKept ? (done, undone) == (1, 0) : done == undone && done <= 1,
                    fact,
                    $"{place} has done leg {leg.Number} ({leg.Kind}) {done} times, and undone it {undone} times");
            }
        }
    }
}
