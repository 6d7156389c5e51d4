using System.Net;
using Npgsql;
using Raft.ReplicatedActors.Projections;
using Showcase.Shop;
using Xunit;

namespace Showcase.Tests;

/// <summary>The projection of the orders, with a real PostgreSQL.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class OrderTableTests : IDisposable
{
    private const int Customers = 12;

    private readonly HttpClient _http = new();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(6));
    private readonly Lazy<ServiceProcesses> _nodes = new(() => new("showcase.dll"));
    private int _orders;

    private ServiceProcesses Nodes => _nodes.Value;

    public void Dispose()
    {
        if (_nodes.IsValueCreated) Nodes.Dispose();
        _patience.Dispose();
        _http.Dispose();
    }

    [PostgresFact]
    public async Task A_late_call_brings_back_no_order_that_was_deleted_or_removed()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var database = NpgsqlDataSource.Create(await server.CreateDatabaseAsync());
        var (table, stop) = (new OrderTable(database), _patience.Token);
        var order = new StateChange<OrderState>($"{Guid.Empty}", new OrderState(), IsDeleted: false);
        Assert.Equal(0, await table.GetVersionAsync(stop));

        await table.ApplyAsync([order with { State = null, IsDeleted = true }], 2, stop);
        await table.ApplyAsync([order], 1, stop);
        Assert.Empty(await RowsAsync(database));

        await table.ApplyAsync([order], 4, stop);
        await table.RemoveOlderAsync(3, stop);
        Assert.NotEmpty(await RowsAsync(database));
        Assert.Equal(4, await table.GetVersionAsync(stop));

        await table.RemoveOlderAsync(6, stop);
        await table.ApplyAsync([order], 5, stop);
        Assert.Empty(await RowsAsync(database));
    }

    [PostgresFact]
    public async Task The_table_ends_equal_to_the_states_after_kills_an_outage_and_its_own_loss()
    {
        await using var server = await PostgresServer.StartAsync();
        var connection = await server.CreateDatabaseAsync();
        await using var database = NpgsqlDataSource.Create(connection);
        await SendAsync(HttpMethod.Post, "products/tea?count=10000");
        await SendAsync(HttpMethod.Get, "orders/open?after=nonsense", HttpStatusCode.BadRequest);
        await TradeAsync();

        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => RestartAsync(node, connection)));
        await AwaitEqualAsync(database);

        // Each node is killed, so the one that projects is among them.
        foreach (var node in Enumerable.Range(0, 3)) await TradeAsync(midway: () => RestartAsync(node, connection));
        await AwaitEqualAsync(database);

        await TradeAsync(midway: server.KillAsync);
        await TradeAsync(midway: () => RestartAsync(0, connection));
        await server.StartAgainAsync();
        database.Clear();
        await AwaitEqualAsync(database);

        await using var drop = database.CreateCommand("DROP TABLE orders");
        await drop.ExecuteNonQueryAsync(_patience.Token);
        await AwaitEqualAsync(database);

        await using var truncate = database.CreateCommand("TRUNCATE orders");
        await truncate.ExecuteNonQueryAsync(_patience.Token);
        await AwaitEqualAsync(database);
    }

    private static async Task<string> RowsAsync(NpgsqlDataSource database)
    {
        await using var rows = database.CreateCommand(
            "SELECT string_agg(concat_ws(' ', id, customer, status, pieces, note), ';' ORDER BY id) FROM orders");
        try
        {
            return $"{await rows.ExecuteScalarAsync()}";
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            return e.Message;
        }
    }

    private Task RestartAsync(int node, string connection)
    {
        Nodes.Kill(node);
        Nodes.Restart(node, "--ConnectionStrings:Orders", connection);
        return ServiceProcesses.ReadyAsync(_http, Nodes.Urls[node], _patience.Token);
    }

    /// <summary>Places, ships and deletes orders. The fault comes when the first of those requests has its answer.</summary>
    private async Task TradeAsync(Func<Task>? midway = null)
    {
        var open = await ListAsync("open");
        Task[] deletions = [.. open.Take(3).Select(order => SendAsync(HttpMethod.Delete, $"orders/{order.Name}"))];
        Task[] all =
        [
            .. deletions,
            .. open.Skip(3).Take(4).Select(order => SendAsync(HttpMethod.Post, $"orders/{order.Name}/ship?note=it's%00")),
            .. Enumerable.Range(1, Customers).Select(BuyAsync),
        ];
        await Task.WhenAny(all);
        await Task.WhenAll([.. all, midway?.Invoke() ?? Task.CompletedTask]);
        _orders += Customers - deletions.Length;
    }

    private async Task BuyAsync(int customer)
    {
        await SendAsync(HttpMethod.Post, $"carts/c{customer}/items?product=tea&count={customer}");
        await SendAsync(HttpMethod.Post, $"carts/c{customer}/checkout");
    }

    private async Task AwaitEqualAsync(NpgsqlDataSource database)
    {
        var orders = await Eventually.GetAsync<Found[]>(
            async () => [.. await ListAsync("open"), .. await ListAsync("shipped")], all => all.Length == _orders);
        var lines = from order in orders
                    let state = order.State
                    select $"{order.Name} {state.Customer} {state.Status} {state.Items.Single().Count} {state.Note}";
        var expected = string.Join(';', lines.Order(StringComparer.Ordinal)).Replace('\0', '\uFFFD');
        await Eventually.GetAsync(() => RowsAsync(database), rows => rows == expected, expected);
    }

    private async Task<List<Found>> ListAsync(string status)
    {
        List<Found> all = [];
        for (var after = ""; after is not null;)
        {
            var page = await (await SendAsync(HttpMethod.Get, $"orders/{status}?after={after}")).ReadFromJsonAsync<Page>();
            all.AddRange(page!.Items);
            after = page.Continuation;
        }

        Assert.Equal(all.OrderBy(order => order.State.Placed), all);
        return all;
    }

    private async Task<HttpContent> SendAsync(HttpMethod method, string path, HttpStatusCode expected = HttpStatusCode.OK)
    {
        var key = $"{Guid.NewGuid()}";
        var answer = await ServiceProcesses.AgainAsync(
            Nodes.Urls,
            async url =>
            {
                using var request = new HttpRequestMessage(method, $"{url}/{path}") { Headers = { { "Idempotency-Key", key } } };
                return await _http.SendAsync(request, _patience.Token);
            },
            _patience.Token);
        if (answer.StatusCode != expected)
            Assert.Fail($"{path}: {await answer.Content.ReadAsStringAsync()}\n{string.Join('\n', Nodes.Log.TakeLast(40))}");
        return answer.Content;
    }

    private sealed class PostgresFactAttribute : FactAttribute
    {
        public PostgresFactAttribute() => Skip = PostgresServer.Programs is null ? "PostgreSQL is not installed." : null;
    }

    private sealed record Found(string Name, OrderState State);

    private sealed record Page(Found[] Items, string? Continuation);
}
