using Raft.Actors.Clients;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Travelling;

/// <summary>Starts, signals, cancels, awaits and resumes trips through the real client of a process.</summary>
internal sealed class TripCallers(TripAudit audit, SeededRandom random)
{
    private const int MaxOpen = 6;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The process of each caller that is under way.</summary>
    private readonly List<HostProcess> _open = [];
    private HostProcess? _operator;

    public bool IsWaiting => _open.Exists(process => !process.IsDead);

    public static Task ResumeAsync(IActorClient actors, string id) => TryAsync(
        () => actors.AskAsync<ActorOf<Trip>, WorkflowInfo>(id, new OrderWorkflow(WorkflowOrder.Resume), key: null, default));

    public void Order(ActorProcess process)
    {
        if (audit.Open.Count() >= MaxOpen || _open.Count(other => !other.IsDead) >= MaxOpen) return;
        var order = new Order($"trip{audit.Orders.Count + 1}", audit.Plans.Next());
        audit.Orders.Add(order.Id, order);
        _open.Add(process.Process);
        process.Run(async () =>
        {
            await TryAsync(() => TravelAsync(process, order)).ConfigureAwait(false);
            _open.Remove(process.Process);
        });
    }

    /// <summary>What the faulty build has paused is left to the deploy.</summary>
    public void Resume(ActorProcess process)
    {
        Course[] paused = [.. audit.Open.Where(course => course.Stored.NeedsOperator)];
        if (paused.Length == 0 || _operator is { IsDead: false }) return;
        _operator = process.Process;
        process.Run(async () =>
        {
            await ResumeAsync(process.Client, paused[random.Next(paused.Length)].Id).ConfigureAwait(false);
            _operator = null;
        });
    }

    private static async Task<bool> TryAsync(Func<Task> call)
    {
        try
        {
            await call().ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException or ActorRefusedException)
        {
            // A fault was in the way, or the trip has ended.
            return false;
        }
    }

    private async Task TravelAsync(ActorProcess process, Order order)
    {
        var trip = process.Client.GetWorkflow<Trip>(order.Id);
        if (random.Chance(0.3))
        {
            var arrange = new Arrange(order.Id, order.Plan.Ticket, Notes: random.Next(3));
            await process.Client.TellAsync<Desk>("officea", arrange, key: null, default).ConfigureAwait(false);
            order.IsStarted = true;
            if (random.Chance(0.5)) return;
        }

        var starts = Enumerable.Range(0, random.Chance(0.3) ? 6 : 1).Select(_ => trip.StartAsync(order.Plan.Ticket));
        await Task.WhenAll(starts).ConfigureAwait(false);
        order.IsStarted = true;

        // A note whose outcome is unknown is the last, since it may arrive at any time.
        await TryAsync(() => SignalAsync(process, trip, order)).ConfigureAwait(false);
        if (random.Chance(0.3))
        {
            await process.PauseAsync(random.Between(TimeSpan.Zero, LongestPause), default).ConfigureAwait(false);
            order.MayBeCancelled = true;
            order.IsCancelled = await TryAsync(() => trip.CancelAsync()).ConfigureAwait(false);
        }

        if (random.Chance(0.5)) return;
        var heard = await trip.GetResultAsync().ConfigureAwait(false);
        var stored = audit.Courses[order.Id].Stored;
        audit.Rules.Whole.Require(
            stored.Status == WorkflowStatus.Done && heard.SequenceEqual(StoredTrip.ValueOf<Note[]>(stored.Result!)),
            $"{order.Id} is {stored}",
            "its caller has got another result");
    }

    private async Task SignalAsync(ActorProcess process, IWorkflow<Trip> trip, Order order)
    {
        for (var count = random.Next(5); order.Notes < count; order.Notes++)
        {
            await process.PauseAsync(random.Between(TimeSpan.Zero, LongestPause), default).ConfigureAwait(false);
            var hasEnded = audit.Courses[order.Id].Stored.HasEnded;
            await trip.SignalAsync(new Note(IsOfDesk: false, order.Notes + 1)).ConfigureAwait(false);
            audit.Rules.Signals.Require(!hasEnded, $"{order.Id} has ended", "it acknowledges a note");
        }
    }
}
