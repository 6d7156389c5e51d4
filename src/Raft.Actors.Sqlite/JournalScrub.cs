using System.Diagnostics;
using System.Globalization;
using Microsoft.Data.Sqlite;
using Raft.Actors.Serialization;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Reads the journal of a running node, a little at a time, and notices damage before the next start would. Not thread-safe,
/// except for <see cref="Damage"/>.
/// </summary>
internal sealed class JournalScrub
{
    /// <summary>The bytes of events that one step reads, or a single larger event.</summary>
    private const int BytesPerStep = 1024 * 1024;

    /// <summary>The time from the beginning of a pass to that of the next one.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    private long _began = Stopwatch.GetTimestamp();
    private long _readTo;
    private bool _isDone;
    private string? _found;
    private volatile string? _damage;

    /// <summary>What was damaged when it was read last, as a clause; null for nothing.</summary>
    public string? Damage => _damage;

    /// <summary>Reads the next events, or nothing until the next pass is due.</summary>
    /// <param name="connection">A connection to the journal.</param>
    /// <returns>Damage that was not known before; null for none.</returns>
    /// <exception cref="SqliteException">The disk failed.</exception>
    public string? Step(SqliteConnection connection)
    {
        if (_isDone && Stopwatch.GetElapsedTime(_began) < Period) return null;
        if (_isDone) (_began, _readTo, _isDone, _found) = (Stopwatch.GetTimestamp(), 0, false, null);
        var before = _damage;
        try
        {
            _found = Read(connection) ?? _found;
            if (_isDone) JournalOrder.Require(connection);
        }
        catch (Exception e) when (JournalDamagedException.IsDamage(e))
        {
            // What lies behind can't be read. The next pass tries again.
            _found = e.Message;
            _isDone = true;
        }

        if (_found is not null || _isDone) _damage = _found;
        return _damage == before ? null : _damage;
    }

    private string? Read(SqliteConnection connection)
    {
        const string Events = """
            SELECT ordering, persistence_id, sequence_number, message, manifest FROM journal
            WHERE ordering > $1 AND identifier = $2 ORDER BY ordering
            """;
        using var command = JournalFile.Command(connection, Events, _readTo, RaftSerializer.Id);
        using var rows = command.ExecuteReader();
        string? found = null;
        for (var bytes = 0; bytes < BytesPerStep;)
        {
            if (!rows.Read())
            {
                _isDone = true;
                break;
            }

            _readTo = rows.GetInt64(0);
            var message = rows.GetFieldValue<byte[]>(3);
            bytes += message.Length;
            if (RaftSerializer.FindDamage(message, rows.GetString(4)) is { } damage)
                found ??= string.Create(
                    CultureInfo.InvariantCulture, $"event {rows.GetInt64(2)} of {rows.GetString(1)} has changed: {damage}");
        }

        return found;
    }
}
