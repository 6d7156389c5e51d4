using System.Globalization;
using Raft.Actors.Archives;
using Raft.Actors.Archives.Reading;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class HoleTests
{
    private readonly FakeStorage _storage = new();

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public async Task A_time_of_which_the_archive_has_no_point_is_refused_and_divides_its_row(int secondsBetweenBases)
    {
        var first = Start("a", secondsBetweenBases).Write("b");
        _storage.Refused = "";
        var during = first.Write("c").Write("d").Write("e").UtcNow;
        first.Kill();
        _storage.Refused = null;

        Start("abcde", secondsBetweenBases).Write("f");

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: during));
        var spans = await SpansAsync();
        Assert.Equal(2, spans.Count);
        Assert.EndsWith($"is {TextOf(spans[0].To)} or {TextOf(spans[1].From)}.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("ab", await _storage.RestoreAsync(at: spans[0].To));
        Assert.Equal("abcde", await _storage.RestoreAsync(at: spans[1].From));
    }

    [Fact]
    public async Task Neither_an_idle_time_nor_an_outage_that_the_leader_outlasts_is_a_hole()
    {
        var service = Start("a");
        _storage.Run(seconds: 100);
        _storage.Refused = "";
        var during = service.Write("b").Write("c").UtcNow;
        service.Write("d").Write("e");
        _storage.Refused = null;
        service.Write("f");

        Assert.Single(await SpansAsync());
        Assert.Equal("abc", await _storage.RestoreAsync(at: during));
    }

    [Fact]
    public void A_former_leader_warns_at_its_stop_although_its_own_late_news_makes_the_last_point_look_new()
    {
        var service = Start("a");
        service.Leads = false;
        service.Write("b").HeardAge = TimeSpan.Zero;

        service.Stop();

        Assert.Contains("may lack the writes of the last", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_orderly_stop_notes_that_an_idle_service_has_not_changed()
    {
        var service = Start("a");
        _storage.Run(seconds: 100);
        var idle = service.UtcNow;
        service.Stop();
        _storage.Run(seconds: 100);

        Start("ab");

        Assert.Equal("a", await _storage.RestoreAsync(at: idle));
    }

    [Fact]
    public async Task The_points_between_many_holes_stay_within_reach()
    {
        for (var i = 1; i <= 40; i++)
        {
            Start(new string('a', i)).Kill();
            _storage.Run(seconds: 10);
        }

        var between = (await SpansAsync())[0].To.AddSeconds(30);
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: between));

        Assert.Equal(33, (await SpansAsync()).Count);
        var advised = refusal.Message.Split("--at is ")[1].Split(" or ")[0];
        Assert.Equal("aa", await _storage.RestoreAsync(at: DateTimeOffset.Parse(advised, CultureInfo.InvariantCulture)));
    }

    private static string TextOf(DateTimeOffset time) => HistoryContents.TextOf(time.ToUnixTimeMilliseconds());

    private FakeService Start(string letters, int secondsBetweenBases = 100_000) =>
        new FakeService(_storage, letters) { Options = { Every = TimeSpan.FromSeconds(secondsBetweenBases) } }.Start();

    private async Task<IReadOnlyList<BackupSpan>> SpansAsync() =>
        (await ArchiveContents.ReadAsync(_storage.BucketOf(), default)).Histories.Single().Spans;
}
