using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Catalog;

/// <summary>A process follows a catalogue that catches up while it is read.</summary>
public sealed class CatalogReaderTests : IRaftClient
{
    private readonly GroupCatalog _catalog = new();
    private readonly ChangeLog _changes = new(maxBytes: 100_000);
    private readonly List<string> _reported = [];
    private readonly Queue<Action> _afterQueries = new();
    private readonly CatalogReader _reader;
    private long _index;

    public CatalogReaderTests()
    {
        _reader = new CatalogReader(
            CatalogCodec.Typed(this),
            after => _changes.WatchPrefix("", after),
            entries => _reported.AddRange(entries.Select(Describe)));
        _changes.Watches.End();
    }

    [Fact]
    public async Task A_group_that_was_created_dropped_and_created_between_two_pages_is_reported_as_it_is_now()
    {
        Create("stock");
        _afterQueries.Enqueue(() =>
        {
            Create("orders");
            Apply(new CatalogCommand { Drop = "orders" });
            Create("orders");
            Apply(new CatalogCommand { Drop = "stock" });
        });

        Assert.True(await _reader.FollowAsync());

        Assert.Equal(["stock.1", "orders.2 dropped", "orders.4", "stock.1 dropped"], _reported);
    }

    [Fact]
    public async Task A_group_that_the_catalogue_has_forgotten_meanwhile_is_reported_as_dropped()
    {
        Create("orders");
        await _reader.FollowAsync();
        Apply(new CatalogCommand { Drop = "orders" });
        Apply(new CatalogCommand { Deleted = new NodeOfGroup(1, "n1") });

        await _reader.FollowAsync();

        Assert.Equal(["orders.1", "orders.1 dropped"], _reported);
        Assert.Equal((true, false), (_reader.IsDropped(1), _reader.IsDropped(4)));
    }

    [Fact]
    public async Task A_node_that_is_behind_what_was_reported_drops_nothing()
    {
        Create("orders");
        await _reader.FollowAsync();
        _catalog.Restore(new(CatalogCodec.Json.Write(new CatalogPage([]))));
        _index = 0;

        Assert.False(await _reader.FollowAsync());

        Assert.Equal(["orders.1"], _reported);
    }

    Task<Answered<ReadOnlyMemory<byte>>> IRaftClient.QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var answer = new Answered<ReadOnlyMemory<byte>>(new LogIndex(_index), ((IStateMachine)_catalog).Query(query));
        if (_afterQueries.TryDequeue(out var next)) next();
        return Task.FromResult(answer);
    }

    Task<Applied<ReadOnlyMemory<byte>>> IRaftClient.ProposeAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken) => throw new NotSupportedException();

    Task<Applied<ReadOnlyMemory<byte>>> IRaftClient.ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public void Dispose() => _changes.Watches.End();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string Describe(CatalogEntry entry) => entry.IsDropped ? $"{entry.Id} dropped" : $"{entry.Id}";

    private void Create(string name) =>
        Apply(new CatalogCommand { Create = new CreateGroup(name, "store", ["n1=a:1"], Limit: 10) });

    private void Apply(CatalogCommand command)
    {
        var context = new CommandContext(new LogIndex(++_index)) { Changes = _changes.Published };
        ((IStateMachine)_catalog).Apply(context, CatalogCodec.Json.Write(command));
        _changes.AddPublished(context.Index);
    }
}
