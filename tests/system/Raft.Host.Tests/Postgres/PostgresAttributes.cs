using System.Reflection;
using Xunit;
using Xunit.Sdk;

namespace Raft.Host.Tests.Postgres;

/// <summary>A test that needs PostgreSQL. It is reported as skipped if PostgreSQL is missing.</summary>
public sealed class PostgresFactAttribute : FactAttribute
{
    internal const string Missing = "PostgreSQL is not installed; .ci/run installs it.";

    public PostgresFactAttribute()
    {
        if (PostgresServer.Programs is null) Skip = Missing;
    }
}

/// <summary>The same for a theory.</summary>
public sealed class PostgresTheoryAttribute : TheoryAttribute
{
    public PostgresTheoryAttribute()
    {
        if (PostgresServer.Programs is null) Skip = PostgresFactAttribute.Missing;
    }
}

/// <summary>Runs a theory on a SQLite journal.</summary>
/// <param name="more">The arguments that follow.</param>
public sealed class OnSqliteAttribute(params object[] more) : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[JournalKind.Sqlite, .. more]];
}

/// <summary>
/// Runs a theory on a journal in PostgreSQL. That is reported as skipped if PostgreSQL is missing.
/// </summary>
public sealed class OnPostgresAttribute : DataAttribute
{
    private readonly object[] _more;

    /// <param name="more">The arguments that follow.</param>
    public OnPostgresAttribute(params object[] more)
    {
        _more = more;
        if (PostgresServer.Programs is null) Skip = PostgresFactAttribute.Missing;
    }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[JournalKind.Postgres, .. _more]];
}

/// <summary>The home of a journal.</summary>
public enum JournalKind
{
    /// <summary>A file in the data folder.</summary>
    Sqlite,

    /// <summary>A database of a private server.</summary>
    Postgres,
}
