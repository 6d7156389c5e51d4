using Npgsql;

namespace Raft.Actors.Postgres;

/// <summary>Statements with the values of their parameters, and a time limit if that of the connection is too short.</summary>
internal static class Commands
{
    public static NpgsqlCommand Command(this NpgsqlConnection connection, string sql, object[] values, int? seconds = null)
    {
        var command = new NpgsqlCommand(sql, connection);
        if (seconds is { } limit) command.CommandTimeout = limit;
        foreach (var value in values) command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }

    public static void Execute(this NpgsqlConnection connection, string sql, object[] values, int? seconds = null)
    {
        using var command = connection.Command(sql, values, seconds);
        command.ExecuteNonQuery();
    }
}
