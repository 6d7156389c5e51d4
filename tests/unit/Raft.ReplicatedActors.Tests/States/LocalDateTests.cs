using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>The time zone is that of the whole process, so no other test runs meanwhile.</summary>
[CollectionDefinition(nameof(LocalDateTests), DisableParallelization = true)]
public sealed class InAnotherTimeZone;

[Collection(nameof(LocalDateTests))]
public sealed class LocalDateTests : IDisposable
{
    private static readonly StateCodec Codec = StateCodec.Of(new ReplicatedActorsOptions().Add<Account>().ToCatalog().Codec);

    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");

    public LocalDateTests() => SetZone("Europe/Berlin");

    public void Dispose() => SetZone(_zone);

    [ZoneFact]
    public void A_date_that_its_offset_takes_out_of_the_calendar_is_refused() => Assert.Throws<ActorDefinitionException>(
        () => Codec.WriteState(new DateTime(0, DateTimeKind.Local), unknown: null));

    [ZoneFact]
    public void Keys_that_the_change_to_summer_time_would_merge_are_refused()
    {
        Assert.Throws<ActorDefinitionException>(() => Codec.WriteState(Hours(day: 31).ToHashSet(), unknown: null));
        Assert.Throws<ActorDefinitionException>(() => Codec.WriteState(Hours(day: 31).ToDictionary(one => one), unknown: null));
        Assert.Equal(Hours(day: 30), Codec.ReadShared<HashSet<DateTime>>(Codec.WriteShared(Hours(day: 30).ToHashSet())).Order());
    }

    private static IEnumerable<DateTime> Hours(int day) =>
        Enumerable.Range(1, 4).Select(hour => new DateTime(2024, 3, day, hour, 0, 0, DateTimeKind.Local));

    private static void SetZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }

    private sealed class ZoneFactAttribute : FactAttribute
    {
        public ZoneFactAttribute() =>
            Skip = File.Exists("/usr/share/zoneinfo/Europe/Berlin") ? null : "The variable TZ needs the time zone files of Unix.";
    }
}
