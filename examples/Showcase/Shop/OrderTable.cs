using Npgsql;
using Raft.ReplicatedActors.Projections;

namespace Showcase.Shop;

/// <summary>
/// Copies the orders into PostgreSQL. Each transaction first updates the one row of orders_version. Its lock puts the
/// transactions in order, and its value shuts out the late call of a replaced process, which could bring back a deleted order.
/// </summary>
public sealed class OrderTable(NpgsqlDataSource database) : IProjection<OrderState>
{
    private const string Create = """
        CREATE TABLE IF NOT EXISTS orders (
            id uuid PRIMARY KEY, customer text NOT NULL, status text NOT NULL, placed timestamptz NOT NULL,
            pieces bigint NOT NULL, note text NOT NULL, version bigint NOT NULL);
        CREATE TABLE IF NOT EXISTS orders_version (id int PRIMARY KEY CHECK (id = 1), version bigint NOT NULL);
        CREATE OR REPLACE FUNCTION forget_orders() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN DELETE FROM orders_version; RETURN NULL; END';
        CREATE OR REPLACE TRIGGER emptied AFTER TRUNCATE ON orders EXECUTE FUNCTION forget_orders();
        INSERT INTO orders_version VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET version = 0
        """;

    private const string Upsert = """
        INSERT INTO orders VALUES ($1::uuid, $2, $3, $4, $5, $6, $7)
        ON CONFLICT (id) DO UPDATE SET customer = $2, status = $3, placed = $4, pieces = $5, note = $6, version = $7
        """;

    public Task ApplyAsync(IReadOnlyList<StateChange<OrderState>> changes, long version, CancellationToken cancellationToken) =>
        WriteAsync(
            fence: Sql("UPDATE orders_version SET version = $1 WHERE version < $1", version),
            changes.Select(change => change.IsDeleted
                ? Sql("DELETE FROM orders WHERE id = $1::uuid", change.Name)
                : RowOf(change.Name, change.State, version)),
            cancellationToken);

    /// <summary>The batches of the pass have had higher versions, so this is never skipped.</summary>
    public Task RemoveOlderAsync(long version, CancellationToken cancellationToken) => WriteAsync(
        fence: Sql("UPDATE orders_version SET version = GREATEST(version, $1)", version),
        [Sql("DELETE FROM orders WHERE version < $1", version)],
        cancellationToken);

    /// <summary>It comes before each batch. Creating the tables here lets the shop start while the database is down.</summary>
    public async Task<long?> GetVersionAsync(CancellationToken cancellationToken)
    {
        if (await AskAsync("SELECT to_regclass('orders') IS NOT NULL AND to_regclass('orders_version') IS NOT NULL") is true
            && await AskAsync("SELECT version FROM orders_version") is long version)
            return version;
        await AskAsync(Create);
        return 0;

        async Task<object?> AskAsync(string sql)
        {
            await using var command = database.CreateCommand(sql);
            return await command.ExecuteScalarAsync(cancellationToken);
        }
    }

    private static NpgsqlBatchCommand RowOf(string id, OrderState order, long version) => Sql(
        Upsert, id, Storable(order.Customer), $"{order.Status}", order.Placed.UtcDateTime,
        order.Items.Sum(item => (long)item.Count), Storable(order.Note), version);

    /// <summary>PostgreSQL rejects NUL, and one order that fails would hold up all others.</summary>
    private static string Storable(string text) => text.Replace('\0', '\uFFFD');

    private static NpgsqlBatchCommand Sql(string text, params object[] values)
    {
        var command = new NpgsqlBatchCommand(text);
        foreach (var value in values) command.Parameters.AddWithValue(value);
        return command;
    }

    private async Task WriteAsync(NpgsqlBatchCommand fence, IEnumerable<NpgsqlBatchCommand> changes, CancellationToken stop)
    {
        await using var connection = await database.OpenConnectionAsync(stop);
        await using var transaction = await connection.BeginTransactionAsync(stop);

        // TRUNCATE locks the two tables in this order too.
        await using var share = new NpgsqlCommand("LOCK TABLE orders IN ROW EXCLUSIVE MODE", connection, transaction);
        await share.ExecuteNonQueryAsync(stop);

        // A process that is cut off must not keep the lock from its successor.
        await RunAsync([Sql("SET LOCAL idle_in_transaction_session_timeout = '30s'"), fence]);
        if (fence.RecordsAffected == 0) return;
        await RunAsync(changes);
        await transaction.CommitAsync(stop);

        async Task RunAsync(IEnumerable<NpgsqlBatchCommand> commands)
        {
            await using var batch = new NpgsqlBatch(connection, transaction);
            foreach (var command in commands) batch.BatchCommands.Add(command);
            await batch.ExecuteNonQueryAsync(stop);
        }
    }
}
