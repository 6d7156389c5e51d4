using Npgsql;

namespace Raft.Benchmarks.Counters;

/// <summary>What Orleans needs in a PostgreSQL database: its own scripts, unchanged.</summary>
internal static class OrleansTables
{
    private static readonly string[] Scripts = ["PostgreSQL-Main.sql", "PostgreSQL-Persistence.sql", "PostgreSQL-Clustering.sql"];

    /// <summary>Creates the tables and functions in an empty database.</summary>
    public static async Task CreateAsync(string connectionString, CancellationToken cancellationToken)
    {
        await using var database = NpgsqlDataSource.Create(connectionString);
        foreach (var script in Scripts)
        {
            var path = Path.Combine(AppContext.BaseDirectory, "Counters", "Sql", script);
            await using var command = database.CreateCommand(await File.ReadAllTextAsync(path, cancellationToken));
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }
}
