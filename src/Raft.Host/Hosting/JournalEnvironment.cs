using Raft.Actors.Configuration;
using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>Reads the variables that say where the journal is.</summary>
internal static class JournalEnvironment
{
    private const string Kind = "RAFT_JOURNAL";
    private const string Connection = "RAFT_JOURNAL_CONNECTION";
    private const string Example = "such as Host=db.internal;Database=raft;Username=raft;Password=secret";

    /// <returns>The database of the journal; null for a SQLite file in the data folder.</returns>
    /// <exception cref="BadVariableException">A value is missing or invalid. The message names the variable.</exception>
    public static PostgresDatabase? Read(Variables variables) => (KindOf(variables), variables[Connection]) switch
    {
        (null or "sqlite", null) => null,
        ("postgres", not null) => variables.Parse(Connection, PostgresDatabase.Of),
        ("postgres", null) => throw new BadVariableException($"{Connection} is not set. Name the database, {Example}."),
        (null or "sqlite", _) => throw new BadVariableException(
            $"{Connection} is set, but the journal is a SQLite file. Set {Kind}=postgres, or remove {Connection}."),
        (var other, _) => throw new BadVariableException($"{Kind} is '{other}'; it must be sqlite or postgres."),
    };

    /// <summary>Returns where a service will keep its journals.</summary>
    /// <exception cref="BadVariableException">A value is missing or invalid.</exception>
    public static IServiceJournals OfService(Variables variables) =>
        Read(variables) is { } database
            ? new PostgresServiceJournals(database, ProgramJournals.Host)
            : new SqliteServiceJournals();

    /// <summary>Returns where the service of a folder keeps its journals. A SQLite file may be from before a move.</summary>
    /// <exception cref="BadVariableException">A value is missing or invalid.</exception>
    /// <exception cref="RaftConfigurationException">The folder has used PostgreSQL, and no variable names it.</exception>
    public static IServiceJournals OfService(Variables variables, string folder) =>
        !PostgresServiceJournals.AreIn(folder) ? new SqliteServiceJournals()
        : Read(variables) is not null || (KindOf(variables) is "sqlite" && SqliteServiceJournals.AreIn(folder))
            ? OfService(variables)
        : throw new RaftConfigurationException(
            $"{folder} belongs to a service with its journal in PostgreSQL. Set {Kind}=postgres and {Connection}.");

    private static string? KindOf(Variables variables) =>
        variables[Kind]?.ToLowerInvariant() is var kind && kind == "postgresql" ? "postgres" : kind;
}
