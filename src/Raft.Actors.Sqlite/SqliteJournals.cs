using Microsoft.Data.Sqlite;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Sqlite;

/// <summary>Keeps the journal of each node in a SQLite file in its data folder.</summary>
/// <param name="host">The process.</param>
internal sealed class SqliteJournals(JournalHost host) : INodeJournals
{
    /// <summary>The name of the file.</summary>
    public const string FileName = "journal.db";

    /// <inheritdoc/>
    public INodeJournal Open(string folder, NodeId node, bool wasThere)
    {
        if (new JournalMove(folder).IsDone)
            throw new UnusableJournalException($"The journal of {folder} is in PostgreSQL. Use that database, and not SQLite.");
        var file = new JournalFile(Path.Combine(folder, FileName));
        try
        {
            // A process whose last sync failed has left pages in memory that are not on the disk.
            if (file.HasLog) FileSync.ForgetMemory(file.LogPath);
            return SqliteMonitor.Begin(file, JournalMarks.Read(folder), wasThere, host, damage => host.Warn(
                $"The journal of {node} is damaged: {damage}. {DamagedJournal.WhileRunning(node)}"));
        }
        catch (Exception e) when (SqliteErrors.IsDiskFull(e, folder))
        {
            return DiskReserve.Release(folder) ? Open(folder, node, wasThere) : throw DiskFull.Refuse(folder, e);
        }
        catch (Exception e) when (e is JournalDamagedException or SqliteException)
        {
            throw Unusable(file, node, e);
        }
    }

    /// <summary>Says what is wrong with the journal, and what to do.</summary>
    private static UnusableJournalException Unusable(JournalFile file, NodeId node, Exception cause)
    {
        var problem = cause is JournalDamagedException
            ? $"{cause.Message}."
            : $"{file.Path} can't be used as a journal: {cause.Message}";
        var otherCauses = JournalDamagedException.IsDamage(cause)
            ? ""
            : " Check first who may write to the file, and whether the disk works.";
        return new UnusableJournalException($"{problem}{otherCauses} {DamagedJournal.Remedy(node)}", cause);
    }
}
