using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation.Backups;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Travelling;

/// <summary>Restores a backup as a drill, in which no step may run, and as a service, in which all trips must end.</summary>
/// <param name="catalog">The actors.</param>
/// <param name="world">The run.</param>
/// <param name="audit">Knows the trips of the run.</param>
/// <param name="provider">The provider of the run.</param>
internal sealed class RestoredTrips(ActorCatalog catalog, SimulatedWorld world, TripAudit audit, Provider provider)
{
    /// <summary>The restore interrupts an attempt, which may pause a trip that its resumption has just continued.</summary>
    private const int Resumptions = 2;

    public void Check(IReadOnlyList<ReadOnlyMemory<byte>> backup)
    {
        var when = $"after a restore of the backup of {world.Loop.Now.TotalSeconds:0.000} s";
        var (drill, untouched) = Restore(backup, isDrill: true);
        var start = drill.Call(actors => actors.GetWorkflow<Trip>("drill").StartAsync(audit.Plans.OneCharge().Ticket));
        Resume(drill);
        audit.Rules.Drills.Require(
            start.IsCompletedSuccessfully && untouched.Calls == 0,
            $"a drill runs {when}",
            start.IsCompletedSuccessfully ? "it calls the provider" : $"it starts no trip: {start.Exception?.Message}");

        var (service, copy) = Restore(backup, isDrill: false);
        for (var round = 0; round < Resumptions; round++) Resume(service);
        audit.CheckEnds(catalog, [.. service.Groups.Select(group => group.Machine)], copy, when);
    }

    private static Dictionary<string, StoredTrip> TripsOf(RestoredService service) =>
        StoredTrip.AllOf(service.Groups.Select(group => group.Machine.Store));

    private static void Resume(RestoredService service)
    {
        foreach (var (id, _) in TripsOf(service).Where(one => one.Value.Status == WorkflowStatus.Paused))
            _ = service.Call(actors => TripCallers.ResumeAsync(actors, id));
    }

    /// <summary>No restore can know of steps that have begun after the backup, so its provider forgets those.</summary>
    private (RestoredService Service, Provider Provider) Restore(IReadOnlyList<ReadOnlyMemory<byte>> backup, bool isDrill)
    {
        var copy = new Provider(audit.Rules, world.Random("restored provider"));
        var options = new RestoreOptions(
            services => services.AddSingleton(copy).AddSingleton(new Agency(audit, IsFaulty: false, OnStep: (_, _) => { })),
            restored =>
            {
                var trips = TripsOf(restored);

                // A trip waits for dates, and a leader whose clock had jumped may have set them hours ahead.
                foreach (var entry in trips.Values.SelectMany(trip => trip.History))
                    restored.AdvanceTo(DateTimeOffset.FromUnixTimeMilliseconds(entry.At));
                copy.CopyFrom(provider, key => trips.Any(trip => audit.Courses[trip.Key].HadBegun(key, trip.Value)));
            },
            isDrill);
        return (RestoredService.Of(catalog, world, backup, options), copy);
    }
}
