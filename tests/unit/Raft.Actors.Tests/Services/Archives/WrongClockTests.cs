using Raft.Actors.Archives;
using Raft.Actors.Configuration;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class WrongClockTests
{
    private readonly FakeStorage _storage = new();
    private readonly FakeService _service;

    public WrongClockTests() => _service = new FakeService(_storage, "a")
    {
        Pace = TimeSpan.FromSeconds(5),
        Options = { Every = TimeSpan.FromSeconds(1), Keep = TimeSpan.FromMinutes(2) },
    };

    [Fact]
    public async Task A_clock_that_is_ahead_prunes_nothing_and_its_dates_prevent_no_later_pruning()
    {
        var early = _service.Start().Write("b").UtcNow;
        _service.ClockError = TimeSpan.FromDays(30);
        Write(count: 8);
        _service.ClockError = TimeSpan.Zero;

        Assert.Equal("ab", await _storage.RestoreAsync(at: early));
        Write(count: 60);
        Assert.InRange(_storage.NamesIn("000001/bases/").Length, 2, 28);
    }

    [Fact]
    public async Task A_date_that_a_clock_has_given_twice_is_refused_until_its_span_is_named()
    {
        var good = _service.Start().Write("b").UtcNow;
        _service.Write("c").ClockError = TimeSpan.FromHours(-1);
        Write(count: 2);
        _service.ClockError = TimeSpan.Zero;
        Write(count: 1);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: good));

        Assert.Matches("--span 1 from .*; --span 2 from", refusal.Message);
        Assert.Equal("ab", await _storage.RestoreAsync(at: good, span: 1));
        Assert.Equal(_service.Letters, await _storage.RestoreAsync(at: _service.UtcNow));
    }

    [Fact]
    public async Task A_time_at_which_the_service_was_idle_is_ambiguous_too_once_a_clock_has_gone_back_behind_it()
    {
        var idle = WriteAfterIdleTime(clockError: TimeSpan.FromMinutes(-1));

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: idle));

        Assert.Contains("--span 1", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("a", await _storage.RestoreAsync(at: idle, span: 1));
        Assert.Equal("abc", await _storage.RestoreAsync());
    }

    [Fact]
    public async Task A_node_remembers_through_a_crash_until_when_it_was_idle()
    {
        using var folder = new TempFolder();
        var first = new FakeService(_storage, "a") { Pace = _service.Pace, Memory = new(folder.Path) }.Start();
        _storage.Run(seconds: 100);
        var idle = first.UtcNow.AddSeconds(-10);
        first.Kill();

        var behind = TimeSpan.FromMinutes(-1);
        var next = new FakeService(_storage, "a") { Pace = first.Pace, Memory = new(folder.Path), ClockError = behind }.Start();
        next.Write("b").ClockError = TimeSpan.Zero;
        next.Write("c");

        await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: idle));
        Assert.Equal("a", await _storage.RestoreAsync(at: idle, span: 1));
    }

    [Fact]
    public async Task A_small_step_back_gives_no_write_a_date_at_which_the_service_was_idle() =>
        Assert.Equal("a", await _storage.RestoreAsync(at: WriteAfterIdleTime(clockError: TimeSpan.FromSeconds(-9))));

    [Fact]
    public async Task A_leader_with_the_right_time_does_not_continue_the_dates_of_one_that_was_40_s_ahead()
    {
        FakeService Succeed(FakeService former, string letter, int error)
        {
            former.Kill();
            var next = new FakeService(_storage, former.Letters) { Pace = former.Pace, ClockError = TimeSpan.FromSeconds(error) };
            next.Process.News = former.Process.News;
            return next.Start().Write(letter);
        }

        var fast = Succeed(_service.Start(), "b", error: 40);
        var afterwards = Succeed(fast, "c", error: 0).UtcNow;

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: afterwards));
        Assert.Contains("--span 2", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("abc", await _storage.RestoreAsync(at: afterwards, span: 2));
    }

    [Fact]
    public void A_leader_that_finds_a_gap_takes_no_age_from_a_date()
    {
        _service.Start().Kill();
        _storage.Refused = "000001/bases/";

        var behind = new FakeService(_storage, "ab") { Pace = _service.Pace, ClockError = TimeSpan.FromHours(-7) }.Start();

        Assert.Equal((null, TimeSpan.Zero), (behind.Status!.Oldest, behind.Status.Age));
    }

    [Fact]
    public void Backups_are_not_kept_for_less_than_the_time_between_two_bases() =>
        Assert.Throws<RaftConfigurationException>(
            () => new RaftBackupOptions { Store = _storage, Keep = BackupText.Duration("3min") }.OpenStore());

    [Theory]
    [InlineData("3m")]
    [InlineData("3 M")]
    public void A_duration_that_could_mean_months_is_refused(string text) =>
        Assert.Throws<FormatException>(() => BackupText.Duration(text));

    private DateTimeOffset WriteAfterIdleTime(TimeSpan clockError)
    {
        _service.Options.Every = _service.Options.Keep;
        _service.Start();
        _storage.Run(seconds: 100);
        var idle = _service.UtcNow.AddSeconds(-2);
        _service.ClockError = clockError;
        _service.Write("b").ClockError = TimeSpan.Zero;
        _service.Write("c");
        return idle;
    }

    private void Write(int count)
    {
        for (var i = 0; i < count; i++) _service.Write("x");
    }
}
