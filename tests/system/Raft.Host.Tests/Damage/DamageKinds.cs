using Microsoft.Data.Sqlite;

namespace Raft.Host.Tests.Damage;

/// <summary>A kind of damage: what it does to a copy of a recorded folder.</summary>
/// <param name="Name">What is damaged.</param>
/// <param name="IsKilled">Whether it is done to the folder of a killed node, whose write-ahead log has its newest events.</param>
/// <param name="Do">Does the damage, in a folder, by chance.</param>
internal sealed record DamageKind(string Name, bool IsKilled, Action<string, Random> Do);

/// <summary>The kinds of damage. Each is a single one, such as a disk, a file system or a person may do.</summary>
internal static class DamageKinds
{
    private const string Database = "journal.db";
    private const string Log = "journal.db-wal";
    private const string Snapshots = "manifest IN ('E8', 'EC')";

    /// <summary>Returns all kinds.</summary>
    /// <param name="older">The folder as it was earlier.</param>
    public static IReadOnlyList<DamageKind> All(string older) =>
    [
        new("a row deleted", false, (folder, random) => OnRow(
            folder, random, "deleted = 0", row => Execute(row, "DELETE FROM journal WHERE ordering = $row"))),
        new("a byte changed in an event", false, (folder, random) => FlipInRow(folder, random, $"NOT {Snapshots}")),
        new("a byte changed in a snapshot", false, (folder, random) => FlipInRow(folder, random, Snapshots)),
        new("the writer of a row changed", false, (folder, random) => OnRow(
            folder, random, "deleted = 0", row => Execute(row, "UPDATE journal SET writer_uuid = 'x' WHERE ordering = $row"))),
        new("two rows swapped", false, (folder, random) => OnRow(folder, random, "1", row => Swap(row, random))),
        new("a byte changed in the database's header", false, (folder, random) => Flip(folder, Database, random, 100)),
        new("a byte changed in the database", false, (folder, random) => Flip(folder, Database, random)),
        new("a byte changed in the database of a killed node", true, (folder, random) => Flip(folder, Database, random)),
        new("a byte changed in the log's header", true, (folder, random) => Flip(folder, Log, random, 32)),
        new("a byte changed in the log", true, (folder, random) => Flip(folder, Log, random)),
        new("a block of the log zeroed", true, (folder, random) => Zero(folder, Log, random)),
        new("a block of the database zeroed", false, (folder, random) => Zero(folder, Database, random)),
        new("the database cut short", false, (folder, random) => Cut(folder, Database, random)),
        new("the database of a killed node cut short", true, (folder, random) => Cut(folder, Database, random)),
        new("the log cut short", true, (folder, random) => Cut(folder, Log, random)),
        new("an older database", false, (folder, _) => Restore(older, folder, Database)),
        new("an older database below the log", true, (folder, _) => Restore(older, folder, Database)),
        new("an older log", true, (folder, _) => Restore(older, folder, Log)),
    ];

    private static void Flip(string folder, string name, Random random, int within = int.MaxValue) =>
        Change(folder, name, bytes => bytes[random.Next(Math.Min(within, bytes.Length))] ^= (byte)random.Next(1, 256));

    private static void Zero(string folder, string name, Random random) => Change(folder, name, bytes =>
    {
        const int BlockBytes = 4096;
        var start = random.Next(bytes.Length / BlockBytes) * BlockBytes;
        bytes.AsSpan(start, Math.Min(BlockBytes, bytes.Length - start)).Clear();
    });

    private static void Change(string folder, string name, Action<byte[]> change)
    {
        var path = Path.Combine(folder, name);
        var bytes = File.ReadAllBytes(path);
        change(bytes);
        File.WriteAllBytes(path, bytes);
    }

    private static void Cut(string folder, string name, Random random)
    {
        using var file = File.OpenWrite(Path.Combine(folder, name));
        file.SetLength(random.NextInt64(file.Length));
    }

    private static void Restore(string older, string folder, string name) =>
        File.Copy(Path.Combine(older, name), Path.Combine(folder, name), overwrite: true);

    private static void FlipInRow(string folder, Random random, string which) => OnRow(folder, random, which, row =>
    {
        row.CommandText = "SELECT message FROM journal WHERE ordering = $row";
        var message = (byte[])row.ExecuteScalar()!;
        message[random.Next(message.Length)] ^= (byte)random.Next(1, 256);
        row.Parameters.AddWithValue("$message", message);
        Execute(row, "UPDATE journal SET message = $message WHERE ordering = $row");
    });

    private static void Swap(SqliteCommand row, Random random)
    {
        row.Parameters.AddWithValue("$other", random.Next());
        Execute(row, """
            CREATE TEMP TABLE pair AS SELECT ordering, message, manifest FROM journal WHERE ordering IN
              ($row, (SELECT MIN(ordering) + $other % (MAX(ordering) - MIN(ordering) + 1) FROM journal));
            UPDATE journal SET (message, manifest) = (SELECT message, manifest FROM pair WHERE ordering <> journal.ordering)
            WHERE ordering IN (SELECT ordering FROM pair) AND (SELECT COUNT(*) FROM pair) = 2;
            """);
    }

    private static void Execute(SqliteCommand row, string sql)
    {
        row.CommandText = sql;
        row.ExecuteNonQuery();
    }

    /// <summary>Calls an action with a command whose parameter <c>$row</c> is a random row.</summary>
    private static void OnRow(string folder, Random random, string which, Action<SqliteCommand> action)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(folder, Database)};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT COUNT(*) FROM journal WHERE {which}";
        var row = random.NextInt64((long)command.ExecuteScalar()!);
        command.CommandText = $"SELECT ordering FROM journal WHERE {which} ORDER BY ordering LIMIT 1 OFFSET {row}";
        command.Parameters.AddWithValue("$row", command.ExecuteScalar());
        action(command);
    }
}
