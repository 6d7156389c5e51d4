using System.CommandLine;
using Raft.Actors.Postgres;

namespace Raft.Benchmarks.Postgres;

/// <summary><c>postgres</c>: Raft.Akka with its journals in SQLite beside Raft.Akka with its journals in PostgreSQL.</summary>
internal static class PostgresCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new Command(
            "postgres",
            "Writes of 256 bytes to three nodes in one process, with journals in SQLite files and in a PostgreSQL server that "
            + "the command starts, in turn. PostgreSQL must be installed.");
        ComparisonOptions.AddTo(command, RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ComparisonOptions options, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (PostgresServer.Programs is null)
        {
            await parsed.InvocationConfiguration.Error.WriteLineAsync("PostgreSQL is not installed: apt-get install postgresql");
            return 1;
        }

        await using var server = await PostgresServer.StartAsync();
        return await new Comparison(options).RunAsync(
            [
                (data, token) => RaftAkkaCluster.StartAsync("SQLite", data, node => node, token),
                async (data, token) =>
                {
                    var database = new PostgresDatabase(await server.CreateDatabaseAsync());
                    return await RaftAkkaCluster.StartAsync("PostgreSQL", data, node => node with { Postgres = database }, token);
                },
            ],
            cancellationToken);
    }
}
