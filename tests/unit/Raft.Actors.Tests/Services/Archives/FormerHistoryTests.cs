using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class FormerHistoryTests
{
    private readonly FakeStorage _storage = new();

    [Fact]
    public async Task A_restored_service_has_backups_before_it_has_uploaded_a_base_and_so_has_its_successor()
    {
        var first = new FakeService(_storage, "a").Start().Write("b");
        var good = first.UtcNow;
        first.Write("X").Kill();

        _storage.Refused = ObjectNames.Bases(2);
        (await FakeService.RestoreAsync(_storage, good)).Start().Write("c").Kill();
        Assert.Equal("abc", await _storage.RestoreAsync());
        _storage.Refused = ObjectNames.Bases(3);
        (await FakeService.RestoreAsync(_storage)).Start().Write("d").Kill();

        Assert.Equal("abcd", await _storage.RestoreAsync());
        await RaftArchive.VerifyAsync(new() { Store = _storage });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_history_needs_its_parent_only_until_it_has_bases(bool hasBases)
    {
        new FakeService(_storage, "a").Start().Kill();
        _storage.Refused = hasBases ? null : ObjectNames.Bases(2);
        (await FakeService.RestoreAsync(_storage)).Start().Write("b").Kill();

        foreach (var name in _storage.NamesIn("000001/").Append(ObjectNames.Mark(1))) _storage.Objects.Remove(name);

        if (hasBases) Assert.Equal("ab", await _storage.RestoreAsync());
        else Assert.Contains("builds on a point of history 1", await _storage.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_whose_restored_point_is_gone_reports_no_backups_until_it_has_bases()
    {
        new FakeService(_storage, "a").Start().Kill();
        var service = await FakeService.RestoreAsync(_storage);
        foreach (var name in _storage.NamesIn(ObjectNames.Bases(1))) _storage.Objects.Remove(name);
        _storage.Refused = ObjectNames.Bases(2);

        service.Start().Write("b").Write("c");

        Assert.Contains("has a gap", service.Warnings, StringComparison.Ordinal);
        Assert.True(service.Status!.Age > TimeSpan.FromSeconds(10));
        _storage.Refused = null;
        Assert.Equal(service.Write("d").Letters, await _storage.RestoreAsync());
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public async Task A_wrong_clock_at_the_start_of_a_history_does_not_hide_that_it_replaces_its_parent(int hours)
    {
        new FakeService(_storage, "a").Start().Kill();
        var service = await FakeService.RestoreAsync(_storage);
        service.ClockError = TimeSpan.FromHours(hours);
        service.Start().ClockError = TimeSpan.Zero;

        var at = service.Write("b").UtcNow;
        service.Write("c");

        Assert.Equal(("ab", "abc"), (await _storage.RestoreAsync(at: at), await _storage.RestoreAsync()));
    }

    [Fact]
    public async Task A_time_between_two_histories_is_refused_and_one_after_the_last_gets_a_warning()
    {
        var first = new FakeService(_storage, "a").Start();
        _storage.Refused = "";
        var unknown = first.Write("b").Write("c").UtcNow;
        first.Kill();
        _storage.Refused = null;
        Assert.Contains("lacks any later writes", await _storage.RestoreAsync(at: unknown), StringComparison.Ordinal);

        (await FakeService.RestoreAsync(_storage)).Start();

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(at: unknown));
        Assert.StartsWith("No history has", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_does_not_go_back_by_itself_to_a_history_whose_successor_has_no_point()
    {
        new FakeService(_storage, "aX").Start().Kill();
        _storage.Refused = ObjectNames.Bases(2);

        new FakeService(_storage, "a") { Cluster = new("from-a-file"), Offset = 1000, Dropped = 1 }.Start().Write("b").Kill();

        Assert.EndsWith("with --history 1.", await _storage.RefusalAsync(), StringComparison.Ordinal);
        Assert.Equal("aX", await _storage.RestoreAsync(history: 1));
    }

    [Fact]
    public async Task A_service_that_has_lost_its_setting_keeps_its_backups_as_long_as_before()
    {
        new FakeService(_storage, "a") { Options = { Keep = TimeSpan.FromDays(90) } }.Start().Kill();

        var restarted = new FakeService(_storage, "ab").Start();
        restarted.Kill();
        var restored = (await FakeService.RestoreAsync(_storage)).Start();

        Assert.All([restarted, restored], one => Assert.Equal(TimeSpan.FromDays(90), one.Process.News!.Keep));
    }

    [Fact]
    public async Task Former_histories_expire_when_no_restore_within_the_retention_needs_them()
    {
        new FakeService(_storage, "a").Start().Kill();
        (await FakeService.RestoreAsync(_storage)).Start().Kill();
        var service = await RestoreBrieflyKeptAsync();

        Write(service, count: 10);
        Assert.Equal(3, _storage.NamesIn(ObjectNames.Marks).Length);
        Write(service, count: 10);

        Assert.Equal([ObjectNames.Mark(3)], _storage.Objects.Keys.Except(_storage.NamesIn("000003/")));
        Assert.Equal(service.Letters, await _storage.RestoreAsync());
    }

    [Fact]
    public async Task A_parent_stays_while_a_generation_builds_on_it()
    {
        new FakeService(_storage, "a").Start().Kill();
        _storage.Refused = ObjectNames.Bases(2);
        var service = await RestoreBrieflyKeptAsync();

        Write(service, count: 30);

        Assert.Equal(service.Letters, await _storage.RestoreAsync());
    }

    [Fact]
    public async Task A_copy_does_not_prune_the_history_of_a_service_that_has_gone_on()
    {
        var original = new FakeService(_storage, "a").Start();
        var copy = await RestoreBrieflyKeptAsync();
        original.Write("b").Kill();

        Write(copy, count: 30);

        Assert.Equal("ab", await _storage.RestoreAsync(history: 1));
    }

    [Fact]
    public async Task The_old_key_reads_the_history_from_before_a_change_of_the_key()
    {
        var (old, next) = (new string('o', 32), new string('n', 32));
        new FakeService(_storage, "a") { Options = { Key = old } }.Start().Kill();
        var service = new FakeService(_storage, "ab") { Options = { Key = next, OldKey = old } }.Start();

        var histories = await RaftArchive.ListAsync(new() { Store = _storage, Key = next, OldKey = old });

        Assert.Equal([(1, null), (1, null)], histories.Select(one => (one.Spans.Count, one.Problem)));
        Assert.Null(service.Status!.Warning);
    }

    [Theory]
    [InlineData("000001/bases/")]
    [InlineData("000001/log/")]
    public async Task A_verification_finds_a_changed_byte_in_any_object(string folder)
    {
        var service = new FakeService(_storage, "a") { Options = { Every = TimeSpan.FromSeconds(8) } }.Start();
        Write(service, count: 5);
        var options = new RaftBackupOptions { Store = _storage };
        Assert.Equal((await _storage.FindAsync()).Date, await RaftArchive.VerifyAsync(options));

        foreach (var bytes in _storage.NamesIn(folder).Select(name => _storage.Objects[name]))
        {
            bytes[^1] ^= 1;
            await Assert.ThrowsAsync<InvalidDataException>(() => RaftArchive.VerifyAsync(options));
            bytes[^1] ^= 1;
        }
    }

    private static void Write(FakeService service, int count)
    {
        for (var i = 0; i < count; i++) service.Write("x");
    }

    private async Task<FakeService> RestoreBrieflyKeptAsync()
    {
        var service = await FakeService.RestoreAsync(_storage);
        (service.Options.Every, service.Options.Keep) = (TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1));
        return service.Start();
    }
}
