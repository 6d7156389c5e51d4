using Raft.ReplicatedActors.Collections;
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

    [ZoneFact]
    public void A_time_that_the_clock_skips_is_refused_as_a_key_and_kept_as_a_value()
    {
        var (skipped, next) = (Hours(day: 31).ElementAt(1), Hours(day: 31).ElementAt(2));

        Assert.Throws<ActorDefinitionException>(() => Codec.WriteState<HashSet<DateTime>>([skipped], unknown: null));
        Assert.Throws<ActorDefinitionException>(() => Codec.WriteState<HashSet<(DateTime, int)>>([(skipped, 1)], unknown: null));
        Assert.Throws<ActorDefinitionException>(() => Codec.WriteState(new Dictionary<DateTime, int> { [skipped] = 1 }, null));
        var written = Codec.WriteShared(new Dictionary<DateTime, DateTime> { [next] = skipped });
        Assert.Equal(next, Codec.ReadShared<Dictionary<DateTime, DateTime>>(written)[next]);
    }

    [ZoneFact]
    public void A_stored_dictionary_returns_and_finds_its_local_keys_as_they_were_added_in_any_time_zone()
    {
        DateTime[] keys = [.. Hours(day: 30)];
        var readings = new StoredDictionary<DateTime, int>(keys.ToDictionary(key => key, key => key.Hour));

        SetZone("America/Chicago");

        Assert.Equal(keys.Select(key => (key, key.Kind)), readings.Keys.Select(key => (key, key.Kind)));
        Assert.All(keys, key => Assert.Equal(key.Hour, readings[key]));
        Assert.Equal(2, readings[new DateTime(2024, 3, 30, 2, 0, 0, DateTimeKind.Unspecified)]);
    }

    [ZoneFact]
    public void A_stored_dictionary_refuses_local_times_that_do_not_exist_and_keeps_one_that_exists_twice()
    {
        var repeated = new DateTime(2024, 10, 27, 0, 0, 0, DateTimeKind.Utc);
        var readings = new StoredDictionary<DateTime, int> { [repeated.ToLocalTime()] = 1 };

        Assert.Throws<ActorDefinitionException>(() => readings[Hours(day: 31).ElementAt(1)] = 1);
        Assert.Throws<ActorDefinitionException>(() => readings[new DateTime(0, DateTimeKind.Local)] = 1);
        Assert.Equal(repeated, Assert.Single(readings.Keys).ToUniversalTime());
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
