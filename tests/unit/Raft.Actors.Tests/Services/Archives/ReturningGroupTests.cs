using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Tests.Configuration;
using Xunit;

namespace Raft.Actors.Tests.Archives;

/// <summary>A group is dropped, and another one begins under its name.</summary>
public sealed class ReturningGroupTests
{
    private readonly FakeStorage _storage = new();

    [Theory]
    [InlineData("a", "y")]
    [InlineData("a", "yzyz")]
    [InlineData("aaaa", "y")]
    public async Task A_restore_has_no_entry_of_a_dropped_group_with_the_same_name(string dropped, string written)
    {
        var before = WriteAndDrop(dropped);

        Start("x").Second!.Write(written);

        Assert.Equal("x" + written, await _storage.RestoreAsync());
        Assert.Equal(dropped + "bc", await _storage.RestoreAsync(at: before));
    }

    [Fact]
    public async Task The_base_of_a_dropped_group_does_not_replace_a_damaged_one_of_its_successor()
    {
        WriteAndDrop("a");
        _storage.Refused = ObjectNames.Bases(1) + "000000000001.";
        var service = Start("xyz");
        service.Options.Every = TimeSpan.FromSeconds(1);
        service.Second!.Write("z");
        service.Options.Every = TimeSpan.FromDays(1);
        service.Second.Write("z");

        _storage.Objects[_storage.NamesIn(ObjectNames.Bases(1))[^1]][^1] ^= 1;

        Assert.Contains("was without that group", await _storage.RefusalAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(1, 5)]
    public void A_restore_fails_unless_its_log_ends_in_the_entry_that_the_point_names(int term, int time)
    {
        var log = new RestoredLog(TestSettings.With(""), LogPoint.Zero, verifier: null);
        log.Append([new LogEntry(new LogIndex(1), new Term(1), EntryKind.Command, new byte[1])]);
        var named = new LogPoint(new LogIndex(1), new Term(term), TimeSpan.FromSeconds(time));

        var refused = Assert.Throws<InvalidDataException>(
            () => log.End(new GroupEnd { Last = RaftCodec.ToProto(named) }, new ClusterRecovery(new ClusterId("new"), [])));

        Assert.Contains("does not end in the entry 1", refused.Message, StringComparison.Ordinal);
    }

    /// <returns>A time before the drop.</returns>
    private DateTimeOffset WriteAndDrop(string letters)
    {
        var first = Start(letters);
        first.Second!.Write("b").Write("c");
        first.Kill();
        var before = first.UtcNow;
        new FakeService(_storage, "m").Start().Kill();
        return before;
    }

    private FakeService Start(string tickets) =>
        new FakeService(_storage, "m") { Second = new FakeService(_storage, tickets) { Id = new GroupId("tickets") } }.Start();
}
