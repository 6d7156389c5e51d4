using Npgsql;
using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Xunit;

namespace Raft.Host.Tests.Postgres;

/// <summary>A journal behind a real PgBouncer.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class PoolerTests
{
    private const string Program = "/usr/sbin/pgbouncer";

    [PgBouncerFact]
    public async Task A_pooler_that_shares_sessions_is_refused()
    {
        var refusal = Assert.IsType<UnusableJournalException>(await ProblemAsync("transaction"));

        Assert.Contains("Set pool_mode = session", refusal.Message, StringComparison.Ordinal);
    }

    [PgBouncerFact]
    public async Task A_pooler_that_keeps_sessions_is_accepted() => Assert.Null(await ProblemAsync("session"));

    private static async Task<Exception?> ProblemAsync(string mode)
    {
        var server = new NpgsqlConnectionStringBuilder(await PostgresServer.NewDatabaseAsync());
        var port = RaftProcess.FreePorts(1);
        using var folder = new TempFolder();

        // PgBouncer refuses to run as root.
        await File.WriteAllTextAsync(folder.File("pgbouncer.ini"), $"""
            [databases]
            * = host=127.0.0.1 port={server.Port} user={server.Username}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_type = any
            pool_mode = {mode}
            {(Environment.IsPrivilegedProcess ? $"user = {server.Username}" : "")}
            """);
        await using var pooler = new ChildProcess([Program, folder.File("pgbouncer.ini")]);
        await pooler.UntilAsync("process up");
        server.Port = port;
        return Record.Exception(new PostgresDatabase(server.ConnectionString).RequireOwnSessions);
    }

    private sealed class PgBouncerFactAttribute : FactAttribute
    {
        public PgBouncerFactAttribute()
        {
            if (PostgresServer.Programs is null || !File.Exists(Program)) Skip = "PostgreSQL or PgBouncer is not installed.";
        }
    }
}
