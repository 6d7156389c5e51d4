using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Writing;
using Xunit;

namespace Raft.Actors.Tests.Archives;

public sealed class ArchiveLimitTests
{
    private readonly FakeStorage _storage = new();

    [Fact]
    public async Task The_log_that_waits_for_failing_bases_is_pruned_and_earlier_points_stay()
    {
        var service = new FakeService(_storage, "a").Start().Write("b");
        (service.Dropped, _storage.Refused) = (3, ObjectNames.Bases(1));

        for (var i = 0; i < 270; i++) service.Write("c");

        Assert.InRange(_storage.NamesIn(ObjectNames.Log(1)).Length, 1, 50);
        Assert.Equal("ab", await _storage.RestoreAsync());
        _storage.Refused = null;
        Assert.Equal(service.Write("d").Write("e").Letters, await _storage.RestoreAsync());
    }

    [Theory]
    [InlineData(1, 620)]
    [InlineData(1001, 5)]
    public void The_objects_of_crashed_calls_are_deleted_when_they_are_old_or_many(int calls, int seconds)
    {
        _storage.Objects["calls/notes.txt"] = [];
        for (var i = 0; i < calls; i++) _storage.Objects[$"calls/f{i:x15}"] = [];

        _ = NewRollCall().ListenAsync(() => Task.FromResult<bool?>(true), default);
        _storage.Run(seconds);

        Assert.Equal(["calls/notes.txt"], _storage.NamesIn(ObjectNames.Calls));
    }

    [Fact]
    public async Task A_caller_whose_call_was_deleted_does_not_take_the_service_for_gone()
    {
        var call = NewRollCall().CallAsync([], default);

        _storage.Objects.Clear();
        _storage.Run(seconds: 20);

        await Assert.ThrowsAsync<IOException>(() => call.WaitAsync(TimeSpan.Zero));
    }

    private RollCall NewRollCall() => new(new FakeService(_storage, "a"), _storage.BucketOf());
}
