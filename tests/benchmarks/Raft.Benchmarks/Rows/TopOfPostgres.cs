using System.Text.Json;
using Npgsql;
using NpgsqlTypes;
using Raft.Benchmarks.Typed;

namespace Raft.Benchmarks.Rows;

/// <summary>The top orders among jsonb documents, by a prepared statement on an open connection.</summary>
internal sealed class TopOfPostgres(NpgsqlConnection connection, int orders) : TopOrders(orders)
{
    private const string Total = "((state->>'Total')::numeric)";

    private readonly NpgsqlCommand _query = connection.CreateCommand();

    public override async Task FillAsync()
    {
        await ExecuteAsync("CREATE TABLE orders (name text NOT NULL, state jsonb NOT NULL)");
        await using (var rows = await connection.BeginBinaryImportAsync("COPY orders FROM STDIN (FORMAT BINARY)"))
        {
            for (var number = 0; number < Orders; number++)
            {
                var state = IndexedOrderState.Of(number, changes: 1);
                await rows.StartRowAsync();
                await rows.WriteAsync(OrderWrites.NameOf(number), NpgsqlDbType.Text);
                await rows.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(state), NpgsqlDbType.Jsonb);
            }

            await rows.CompleteAsync();
        }

        await ExecuteAsync($"CREATE INDEX by_total ON orders USING btree ({Total})");

        // Otherwise the server would do both during the rounds.
        await ExecuteAsync("VACUUM ANALYZE orders");
        await ExecuteAsync("CHECKPOINT");
        _query.CommandText = $"SELECT name, state FROM orders ORDER BY {Total} DESC LIMIT {Top}";
        await _query.PrepareAsync();
    }

    public override async Task CheckAsync(int writes)
    {
        var plan = (string)(await ExecuteAsync($"EXPLAIN (FORMAT JSON) {_query.CommandText}"))!;
        Require(plan.Contains("by_total", StringComparison.Ordinal), "PostgreSQL does not use its index: give more --actors.");
    }

    protected override async Task<List<(string, IndexedOrderState)>> FindAsync()
    {
        var top = new List<(string, IndexedOrderState)>(Top);
        await using var rows = await _query.ExecuteReaderAsync();
        while (await rows.ReadAsync())
            top.Add((rows.GetString(0), JsonSerializer.Deserialize<IndexedOrderState>(rows.GetFieldValue<byte[]>(1))!));
        return top;
    }

    private async Task<object?> ExecuteAsync(string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 300 };
        return await command.ExecuteScalarAsync();
    }
}
