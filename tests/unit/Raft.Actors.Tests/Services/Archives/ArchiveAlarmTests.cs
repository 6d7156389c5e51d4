using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Writing;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class ArchiveAlarmTests
{
    private readonly FakeStorage _storage = new();

    [Fact]
    public void A_follower_warns_while_it_cannot_write()
    {
        var leader = new FakeService(_storage, "a").Start();
        _storage.Refused = "";

        var follower = new FakeService(_storage, "a") { Leader = leader }.Start();

        Assert.Equal("n1 could not take over the backups. It is full.", follower.Process.Warning);
        _storage.Refused = null;
        Assert.Null(follower.Write("").Process.Warning);
    }

    [Fact]
    public void Clients_that_have_stopped_are_an_alarm_only_if_the_process_goes_on()
    {
        var service = new FakeService(_storage, "a").Start();

        (service.AreClientsStopped, service.Letters) = (true, "ab");
        _storage.Run(seconds: 3);

        Assert.Empty(service.Warnings);
        Assert.Contains("are behind", service.Write("").Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_follower_warns_if_its_address_lacks_the_history_of_the_leader()
    {
        var leader = new FakeService(_storage, "a").Start();
        var other = new FakeStorage();

        var follower = new FakeService(other, "a") { Leader = leader }.Start();

        Assert.Contains("n1 does not see them", follower.Process.Warning, StringComparison.Ordinal);
        Assert.Empty(other.Objects);
    }

    [Fact]
    public void A_follower_with_a_key_says_that_the_backups_are_not_encrypted()
    {
        var leader = new FakeService(_storage, "a").Start();

        var follower = new FakeService(_storage, "a") { Leader = leader, Options = { Key = "new" } }.Start();

        Assert.Contains("The leader writes unencrypted backups", follower.Process.Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_with_another_key_warns_as_a_follower_and_begins_no_history_as_the_leader()
    {
        var leader = new FakeService(_storage, "a") { Options = { Key = "right" } }.Start();

        var follower = new FakeService(_storage, "a") { Leader = leader, Options = { Key = "wrong" } }.Start();
        leader.Kill();
        var successor = new FakeService(_storage, "ab") { Options = { Key = "wrong" } }.Start();

        Assert.Contains("backup key is not that of", follower.Process.Warning, StringComparison.Ordinal);
        Assert.Contains("has another key than this node", successor.Status!.Problem, StringComparison.Ordinal);
        Assert.Single(_storage.NamesIn(ObjectNames.Marks));
    }

    [Fact]
    public void A_follower_warns_if_it_would_keep_backups_for_another_time()
    {
        var leader = new FakeService(_storage, "a") { Options = { Keep = TimeSpan.FromDays(90) } }.Start();

        var follower = new FakeService(_storage, "a") { Leader = leader, Options = { Keep = TimeSpan.FromDays(9) } }.Start();

        Assert.Contains("the same Keep", follower.Process.Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void Lost_bases_stay_an_alarm_after_new_ones_and_are_not_the_oldest_backup()
    {
        var service = new FakeService(_storage, "a").Start();
        var lostAt = service.UtcNow;

        foreach (var name in _storage.NamesIn(ObjectNames.Bases(1))) _storage.Objects.Remove(name);
        service.Write("b");
        _storage.Run(seconds: 70);

        Assert.Contains("has lost objects", service.Status!.Warning, StringComparison.Ordinal);
        Assert.True(service.Status.Oldest > lostAt);
    }

    [Fact]
    public async Task A_lost_segment_stays_an_alarm_and_a_verification_says_that_the_newest_point_is_whole()
    {
        var service = new FakeService(_storage, "a").Start().Write("b").Write("c");

        _storage.Objects.Remove(_storage.NamesIn(ObjectNames.Log(1))[1]);
        _storage.Run(seconds: 70);

        Assert.Contains("has lost objects", service.Status!.Warning, StringComparison.Ordinal);
        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => RaftArchive.VerifyAsync(new() { Store = _storage }));
        Assert.StartsWith("The newest point can be restored", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_remembers_its_backups_across_a_restart_and_warns_until_their_mount_is_back()
    {
        using var folder = new TempFolder();
        new FakeService(_storage, "a") { Memory = new BackupMemory(folder.Path) }.Start().Kill();
        var mounted = _storage.Objects.ToArray();
        _storage.Objects.Clear();

        var service = new FakeService(_storage, "a") { Memory = new BackupMemory(folder.Path) }.Start().Write("b");

        Assert.Contains("Check the mount", service.Process.Warning, StringComparison.Ordinal);
        _storage.Objects.Clear();
        foreach (var (name, bytes) in mounted) _storage.Objects[name] = bytes;
        Assert.Null(service.Write("c").Write("d").Process.Warning);
    }

    [Fact]
    public async Task The_history_of_a_copy_is_an_alarm_until_it_is_deleted()
    {
        var service = new FakeService(_storage, "a").Start();

        var copy = (await FakeService.RestoreAsync(_storage)).Start();
        _storage.Run(seconds: 62);
        copy.Write("x").Kill();

        Assert.Contains("also has history 2", service.Status!.Warning, StringComparison.Ordinal);
        Assert.EndsWith("and then delete history 2.", copy.Status!.Warning, StringComparison.Ordinal);
        foreach (var name in _storage.NamesIn("000002/").Append(ObjectNames.Mark(2))) _storage.Objects.Remove(name);
        _storage.Run(seconds: 62);
        Assert.Null(service.Status.Warning);
    }
}
