using Raft.Actors.Archives.Layout;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class HistoryClaimTests
{
    private readonly FakeStorage _storage = new();

    [Fact]
    public async Task A_copy_that_has_dropped_the_last_archived_entry_begins_its_own_history()
    {
        Start("a").Write("b").Kill();

        new FakeService(_storage, "axyz") { Dropped = 3 }.Start();

        Assert.Equal(["ab", "axyz"], await HistoriesAsync());
        Assert.Equal("axyz", await _storage.RestoreAsync());
    }

    [Theory]
    [InlineData("a", "bc")]
    [InlineData("abc", "")]
    public async Task A_copy_with_the_same_terms_and_indexes_but_other_commands_begins_its_own_history(string based, string log)
    {
        var original = Start(based).Write(log);

        Start("axc").Write("y");
        original.Write("d");

        Assert.Equal(["abcd", "axcy"], await HistoriesAsync());
        Assert.Contains("Several services", await _storage.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idle_original_notices_that_its_exact_copy_writes_and_gets_a_whole_history()
    {
        var original = Start("ab");

        Start("ab").Write("x").Kill();
        _storage.Run(seconds: 10);

        Assert.Equal(["abx", "ab"], await HistoriesAsync());
        Assert.Contains("Several services", await _storage.RefusalAsync(), StringComparison.Ordinal);
        Assert.Contains("a copy of the disks", original.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_base_that_a_copy_has_taken_ahead_of_the_common_log_is_not_used()
    {
        new FakeService(_storage, "a") { OnlyInSnapshot = "x" }.Start().Kill();

        Start("abc");

        Assert.Equal(["abc"], await HistoriesAsync());
    }

    [Fact]
    public async Task A_restart_does_not_move_into_the_history_that_a_copy_has_just_claimed()
    {
        Start("ab").Kill();
        _storage.Refused = ObjectNames.Log(2);
        Start("a").Kill();
        _storage.Refused = null;

        Start("abc");

        Assert.Equal("abc", await _storage.RestoreAsync(history: 1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_restart_of_all_nodes_keeps_the_history(int dropped)
    {
        Start("a").Write("bc").Kill();

        var restarted = new FakeService(_storage, "abcd") { Dropped = dropped }.Start();

        Assert.Equal(["abcd"], await HistoriesAsync());
        Assert.Empty(restarted.Warnings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_outage_with_a_gap_and_a_new_leader_keeps_the_history(bool followsRestart)
    {
        if (followsRestart) Start("a").Kill();
        var leader = Start("a");
        _storage.Refused = "";
        leader.Write("bc").Kill();
        _storage.Refused = null;

        new FakeService(_storage, "abcd") { Dropped = 3, Tags = leader.Tags }.Start();

        Assert.Equal(["abcd"], await HistoriesAsync());
    }

    [Fact]
    public async Task A_leader_that_has_dropped_what_another_has_archived_goes_on_after_it_without_a_warning()
    {
        var first = Start("a");

        // The other leader has a clock of its own, so that the first one stands still meanwhile.
        var meanwhile = new FakeStorage();
        foreach (var (name, bytes) in _storage.Objects) meanwhile.Objects[name] = bytes;
        meanwhile.Run();
        new FakeService(meanwhile, "abc") { Tags = first.Tags }.Start().Kill();
        foreach (var (name, bytes) in meanwhile.Objects) _storage.Objects[name] = bytes;

        first.Dropped = 3;
        first.Write("bcd");

        Assert.Equal(["abcd"], await HistoriesAsync());
        Assert.Equal("", first.Warnings);
    }

    [Fact]
    public async Task A_new_key_replaces_only_the_history_of_its_own_service()
    {
        Start("abc").Kill();
        Start("a").Kill();

        new FakeService(_storage, "a") { Options = { Key = "new" } }.Start();

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => _storage.RestoreAsync(key: "new"));
        Assert.Contains("Several services", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idle_service_shows_within_seconds_that_a_successor_has_not_replaced_it()
    {
        Start("a");

        new FakeService(_storage, "abcd") { Dropped = 3 }.Start().Kill();
        _storage.Run(seconds: 8);

        Assert.Contains("Several services", await _storage.RefusalAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_does_not_pass_over_a_history_that_has_lost_its_whole_log()
    {
        Start("a").Kill();
        new FakeService(_storage, "abcd") { Dropped = 3 }.Start().Kill();

        foreach (var name in _storage.NamesIn(ObjectNames.Log(2))) _storage.Objects.Remove(name);

        Assert.Contains("000002/log/ is missing", await _storage.RefusalAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("c")]
    public async Task A_service_whose_storage_was_emptied_can_be_restored_again_within_seconds(string later)
    {
        var service = Start("ab");

        _storage.Objects.Clear();
        service.Write(later);
        _storage.Run(seconds: 10);

        Assert.Equal("ab" + later, await _storage.RestoreAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_folder_that_was_away_keeps_its_backups_and_is_continued(bool restartsMeanwhile)
    {
        var service = Start("ab");
        var (mounted, before) = (_storage.Objects.ToArray(), (await _storage.FindAsync()).Date);
        if (restartsMeanwhile) service.Kill();
        _storage.Objects.Clear();
        service = (restartsMeanwhile ? Start("ab") : service).Write("c").Write("d");

        _storage.Objects.Clear();
        foreach (var (name, bytes) in mounted) _storage.Objects[name] = bytes;
        service.Write("e");
        _storage.Run(seconds: 130);

        Assert.Equal(("ab", "abcde"), (await _storage.RestoreAsync(at: before), await _storage.RestoreAsync()));
        Assert.Contains("moved to history 1", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_without_a_key_writes_nothing_to_an_encrypted_address()
    {
        new FakeService(_storage, "a") { Options = { Key = "old" } }.Start().Kill();
        var before = _storage.NamesIn("");

        Assert.Contains("n1 has no key", Start("ab").Status!.Problem, StringComparison.Ordinal);
        Assert.Equal(before, _storage.NamesIn(""));
    }

    [Fact]
    public void A_node_without_a_key_begins_no_history_while_another_has_one()
    {
        var service = new FakeService(_storage, "a") { PeerWithKey = new("n2") }.Start();

        Assert.Contains("n2 has a backup key, and n1 has none", service.Status!.Problem, StringComparison.Ordinal);
        Assert.Empty(_storage.NamesIn(""));
    }

    [Fact]
    public async Task A_deleted_mark_fails_a_restore_and_makes_the_service_begin_a_new_history()
    {
        var service = Start("ab");

        _storage.Objects.Remove(ObjectNames.Mark(1));
        Assert.Contains("histories/000001 is missing", await _storage.RefusalAsync(), StringComparison.Ordinal);
        _storage.Run(seconds: 65);

        Assert.Contains("has lost", service.Warnings, StringComparison.Ordinal);
        Assert.Equal("ab", await _storage.RestoreAsync(history: 2));
    }

    private FakeService Start(string letters) => new FakeService(_storage, letters).Start();

    private async Task<IEnumerable<string>> HistoriesAsync() =>
        await Task.WhenAll(_storage.NamesIn(ObjectNames.Marks).Select(one => _storage.RestoreAsync(ObjectNames.HistoryOf(one))));
}
