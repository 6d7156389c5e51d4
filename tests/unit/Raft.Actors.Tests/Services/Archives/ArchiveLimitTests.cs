using System.Runtime.CompilerServices;
using Raft.Actors.Archives;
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
        _storage.Objects["calls/notes.txt"] = _storage.Objects[ObjectNames.Bell] = [];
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_call_finds_a_running_process_also_where_nothing_can_be_deleted(bool isImmutable)
    {
        _storage.IsImmutable = isImmutable;
        _ = NewRollCall().ListenAsync(() => Task.FromResult<bool?>(true), default);
        for (var i = 0; i < 2; i++)
        {
            _storage.Run(seconds: 700);
            var call = NewRollCall().CallAsync([], default);
            _storage.Run(seconds: 10);

            Assert.Equal("n1", await call.WaitAsync(TimeSpan.Zero));
        }
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Three_idle_nodes_make_few_listings_and_uploads_and_a_point_each_hour()
    {
        var leader = new FakeService(_storage, "a").Start();
        for (var i = 0; i < 3; i++) _ = NewRollCall().ListenAsync(() => Task.FromResult<bool?>(true), default);
        for (var i = 0; i < 2; i++) new FakeService(_storage, "a") { Leader = leader }.Start();
        var before = _storage.DearRequests;

        _storage.Run(seconds: 3 * 3600);

        Assert.InRange(8 * (_storage.DearRequests - before), 1, 1500);
        Assert.InRange(leader.UtcNow - (await _storage.FindAsync()).Date, TimeSpan.Zero, TimeSpan.FromHours(1));
    }

    [Fact]
    public async Task A_store_that_sorts_a_folder_gets_time_while_it_reads_names()
    {
        var store = new SlowFolder(_storage);
        var names = new Bucket(store, key: null, _storage.PauseAsync).ListAsync("log/", default).GetAsyncEnumerator();
        var first = names.MoveNextAsync().AsTask();

        _storage.Run(seconds: 61);

        Assert.True(await first.WaitAsync(TimeSpan.Zero));
    }

    private RollCall NewRollCall() => new(new FakeService(_storage, "a"), _storage.BucketOf());

    private sealed class SlowFolder(FakeStorage storage) : IBackupStore, ISortingStore
    {
        public string Address => storage.Address;

        public long NamesRead => (long)storage.Now.TotalSeconds;

        public async IAsyncEnumerable<BackupObject> ListAsync(
            string folder, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await storage.PauseAsync(TimeSpan.FromMinutes(1), cancellationToken).ConfigureAwait(false);
            yield return new BackupObject(folder + "one", Length: 1);
        }

        public Task<bool> CreateAsync(string name, Stream content, long length, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<Stream?> OpenAsync(string name, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task DeleteAsync(string name, CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
