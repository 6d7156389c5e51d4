using Raft.Actors.Postgres;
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

    private static string? KindOf(Variables variables) =>
        variables[Kind]?.ToLowerInvariant() is var kind && kind == "postgresql" ? "postgres" : kind;
}
