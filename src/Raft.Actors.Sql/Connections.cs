using System.Data.Common;

namespace Raft.Actors.Sql;

/// <summary>What the journals do with a connection to either database, outside of the path of a write.</summary>
internal static class Connections
{
    /// <summary>Opens a connection and prepares it. If either fails, it is closed.</summary>
    public static T Opened<T>(this T connection, Action<T>? prepare = null)
        where T : DbConnection
    {
        try
        {
            connection.Open();
            prepare?.Invoke(connection);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Executes a statement and returns its first value; null if it has none.</summary>
    public static object? Scalar(this DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }

    /// <summary>Executes a command, reads all its rows, and disposes it.</summary>
    public static List<T> ReadAll<T>(this DbCommand command, Func<DbDataReader, T> read)
    {
        using var owned = command;
        using var rows = owned.ExecuteReader();
        var found = new List<T>();
        while (rows.Read()) found.Add(read(rows));
        return found;
    }
}
