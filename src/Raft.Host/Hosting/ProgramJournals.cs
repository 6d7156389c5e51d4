using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>How the program opens the journals of the packages.</summary>
internal static class ProgramJournals
{
    /// <summary>What the journals need of the program.</summary>
    public static JournalHost Host { get; } = new()
    {
        Info = ProgramLog.Info,
        Warn = ProgramLog.Warn,
        EndsAfterFailedSync = true,
        ConnectionSetting = "RAFT_JOURNAL_CONNECTION",
        ClusterSetting = "RAFT_CLUSTER",
    };

    /// <summary>The journals in the data folders.</summary>
    public static INodeJournals Sqlite { get; } = new SqliteJournals(Host);

    /// <summary>Locks a data folder; see <see cref="FolderLock.Take"/>.</summary>
    /// <exception cref="StartupException">The folder can't be created or written.</exception>
    public static FileStream? Lock(string folder) => Try(() => FolderLock.Take(folder));

    /// <inheritdoc cref="Try{T}"/>
    public static void Try(Action use) => Try(() =>
    {
        use();
        return true;
    });

    /// <summary>Uses a journal.</summary>
    /// <exception cref="StartupException">It can't be used.</exception>
    public static T Try<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (UnusableJournalException e)
        {
            throw Refusal(e);
        }
    }

    /// <summary>Returns the failure of a start. With a full disk, the node starts by itself once there is room.</summary>
    public static StartupException Refusal(UnusableJournalException e) =>
        e.IsDiskFull ? new NotYetException(e.Message, e) : new StartupException(e.Message, e.InnerException);
}
