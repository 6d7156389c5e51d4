using System.Globalization;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class DamagedArchiveTests
{
    private readonly FakeStorage _storage = new();

    [Theory]
    [InlineData("header")]
    [InlineData("state")]
    [InlineData("length")]
    public async Task A_restore_replaces_damaged_bases_by_an_earlier_one_and_says_so(string part)
    {
        new FakeService(_storage, "a") { Options = { Every = TimeSpan.FromSeconds(1) } }.Start().Write("b").Write("c");
        var damaged = _storage.NamesIn(ObjectNames.Bases(1))[^2..];
        foreach (var name in damaged) Damage(name, part);

        var restored = await _storage.RestoreAsync();

        Assert.StartsWith("abc\n", restored, StringComparison.Ordinal);
        Assert.All(damaged, name => Assert.Contains(name, restored, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_damaged_base_after_a_gap_names_the_newest_time_that_works()
    {
        var service = new FakeService(_storage, "a").Start().Write("b");
        service.Dropped = 3;
        service.Write("cd");

        Damage(_storage.NamesIn(ObjectNames.Bases(1))[^1], "state");

        Assert.Equal("ab", await RestoreAsAdvisedAsync());
    }

    [Theory]
    [InlineData("header")]
    [InlineData("state")]
    public async Task A_damaged_segment_names_the_newest_time_that_works(string part)
    {
        var service = new FakeService(_storage, "a").Start().Write("b").Write("c");
        var name = _storage.NamesIn(ObjectNames.Log(1))[0];
        service.Write("d").Write("e");

        Damage(name, part);

        Assert.Equal("ab", await RestoreAsAdvisedAsync());
    }

    [Fact]
    public async Task A_restore_with_an_old_key_names_the_history_that_it_opens()
    {
        new FakeService(_storage, "a") { Options = { Key = "old" } }.Start().Kill();
        new FakeService(_storage, "ab") { Options = { Key = "new", OldKey = "old" } }.Start();

        Assert.Contains("--history 1", await _storage.RefusalAsync("old"), StringComparison.Ordinal);
        Assert.Equal("a", await _storage.RestoreAsync(history: 1, key: "old"));
        Assert.Equal("ab", await _storage.RestoreAsync(key: "new"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("key")]
    public async Task A_restore_goes_on_after_a_download_has_broken(string? key)
    {
        new FakeService(_storage, new string('a', 300)) { Options = { Key = key } }.Start().Write("b");
        _storage.BreaksDownloads = true;

        Assert.Equal(new string('a', 300) + "b", await _storage.RestoreAsync(key: key));
    }

    [Fact]
    public async Task A_former_history_that_is_offline_is_not_taken_for_replaced_and_blocks_no_other()
    {
        new FakeService(_storage, "ab").Start().Kill();
        new FakeService(_storage, "c").Start();
        _storage.Offline = "000001/";

        Assert.Contains("1 can't be read (It is offline)", await _storage.RefusalAsync(), StringComparison.Ordinal);
        Assert.Equal("c", await _storage.RestoreAsync(history: 2));
    }

    [Fact]
    public async Task A_verification_reports_a_lost_base_but_none_that_the_service_has_pruned_meanwhile()
    {
        var service = new FakeService(_storage, "a")
        {
            Pace = TimeSpan.FromSeconds(5),
            Options = { Every = TimeSpan.FromSeconds(1), Keep = TimeSpan.FromMinutes(2) },
        };
        service.Start().Write("b").Write("c");
        var contents = await ArchiveContents.ReadAsync(_storage.BucketOf(), default);
        var newest = await contents.FindAsync(at: null, history: null, default);
        Task VerifyAsync() => ArchiveVerification.RunAsync(contents[newest.History], newest, default);
        _storage.Objects.Remove(_storage.NamesIn(ObjectNames.Bases(1))[0]);
        await Assert.ThrowsAsync<InvalidDataException>(VerifyAsync);

        for (var i = 0; i < 60; i++) service.Write("d");

        Assert.Null(await Record.ExceptionAsync(VerifyAsync));
    }

    private void Damage(string name, string part)
    {
        if (part == "length") _storage.Objects[name] = _storage.Objects[name][..^1];
        else _storage.Objects[name][part == "header" ? 0 : ^1] ^= 1;
    }

    private async Task<string> RestoreAsAdvisedAsync()
    {
        var advised = (await _storage.RefusalAsync()).Split("--at ")[^1].Trim('"', '.');
        return await _storage.RestoreAsync(at: DateTimeOffset.Parse(advised, CultureInfo.InvariantCulture));
    }
}
