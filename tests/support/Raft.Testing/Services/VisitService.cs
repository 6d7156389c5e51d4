using System.Text.Json.Serialization;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Search;

namespace Raft.Testing.Services;

/// <summary>A service that also has visits, whose indexes have dates.</summary>
public sealed class VisitService : ActorService
{
    /// <summary>Records four visits to Oslo at the edges of 2026-02-01 in UTC, and one to Rome on that day.</summary>
    public Task VisitAsync()
    {
        var day = new DateTimeOffset(2026, 2, 1, 0, 0, 0, TimeSpan.Zero);
        (string Name, string City, DateTimeOffset At)[] visits =
        [
            ("before", "Oslo", day.AddTicks(-1)), ("first", "Oslo", day), ("last", "Oslo", day.AddDays(1).AddTicks(-1)),
            ("after", "Oslo", day.AddDays(1)), ("noon", "Rome", day.AddHours(12)),
        ];
        return Task.WhenAll(visits.Select(one => Actors.Get<Visit>(one.Name).TellAsync(new Arrive(one.City, one.At))));
    }

    protected override void Add(ReplicatedActorsOptions actors) => actors.Add<Visit>();
}

public sealed record Arrive(string City, DateTimeOffset At) : ICommand;

public sealed record VisitState(string City = "", [Indexed] DateTimeOffset At = default)
{
    [Indexed, JsonIgnore] public (string City, DateTimeOffset At) ByCity => (City, At);

    [Indexed, JsonIgnore] public (DateTimeOffset At, string City) ByTime => (At, City);
}

public sealed class Visit : ReplicatedActor<VisitState>
{
    public void Handle(Arrive arrival) => State = new VisitState(arrival.City, arrival.At);
}
