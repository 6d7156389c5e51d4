using Raft.Actors.Configuration;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Actors.Storage;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>
/// The data folder of a node. It has the journal or, with PostgreSQL, marks that show what the database lost; the node id; and a
/// lock, since two processes on one journal would corrupt it. The owner is checked before anything is written.
/// </summary>
internal sealed class DataFolder(string path, FileStream held, NodeId node, INodeJournal journal) : IDisposable
{
    /// <summary>
    /// Returns whether a folder belongs to a single node; a folder that replicas share contains one folder per node.
    /// </summary>
    public static bool IsOfOneNode(string path) => File.Exists(Path.Combine(path, ServiceFolder.NodeIdFile));

    /// <summary>Returns whether a folder is that of a service, and not of this program.</summary>
    public static bool IsOfService(string path) =>
        !IsOfOneNode(path) && (SqliteServiceJournals.AreIn(path) || PostgresServiceJournals.AreIn(path));

    /// <summary>Returns the names of the nodes whose data are in a folder, or in the folders of replicas inside it.</summary>
    /// <exception cref="StartupException">The folder can't be read.</exception>
    public static IReadOnlyList<string> OwnersOf(string path) => Read<string[]>(path, () => Directory.Exists(path)
        ? [.. Directory.GetDirectories(path).Prepend(path).Select(OwnerOf).OfType<string>()]
        : []);

    /// <summary>Keeps a node from beginning empty in the parent of its own folder.</summary>
    /// <exception cref="StartupException">A folder inside it is the node's, or it can't be read.</exception>
    public static void RequireNotInside(string path, NodeId? wanted)
    {
        if (IsOfOneNode(path)) return;
        if (Read(path, () => ServiceFolder.FindOverlooked(Path.GetFullPath(path), wanted?.Value, OwnerOf)) is not { } own) return;
        throw new StartupException(
            $"{own} has the data of {OwnerOf(own)}. To keep it, set RAFT_DATA to that folder; or to begin empty, to another.");
    }

    /// <summary>The id of the node that owns the folder.</summary>
    public NodeId Node => node;

    /// <summary>The path of the folder.</summary>
    public string Folder => path;

    /// <summary>The journal of the node.</summary>
    public INodeJournal Journal => journal;

    /// <summary>Opens a data folder for a node, creates it if it does not exist, and checks its contents.</summary>
    /// <param name="path">The path of the folder.</param>
    /// <param name="wanted">The node id; null for the id stored in the folder, or else the host name.</param>
    /// <param name="journals">Where the journal is; null for a SQLite file in the folder.</param>
    /// <exception cref="StartupException">The folder can't be used. The message says why and what to do.</exception>
    public static DataFolder Open(string path, NodeId? wanted, INodeJournals? journals = null) =>
        OpenIfFree(path, wanted, journals)
        ?? throw new StartupException(
            $"The data folder {Path.GetFullPath(path)} is locked. Another node is probably running on it.");

    /// <summary>Like <see cref="Open"/>, but does not throw if another process holds the folder.</summary>
    /// <returns>The folder; null if another process holds it.</returns>
    /// <exception cref="StartupException">The folder can't be used. The message says why and what to do.</exception>
    public static DataFolder? OpenIfFree(string path, NodeId? wanted, INodeJournals? journals = null)
    {
        var folder = Path.GetFullPath(path);
        if (ProgramJournals.Lock(folder) is not { } taken) return null;
        INodeJournal? journal = null;
        try
        {
            if (Directory.Exists(Path.Combine(folder, ServiceFolder.UnfinishedRestore)))
                throw new StartupException($"A restore into {folder} was cut off. Empty the folder, and run raft restore again.");
            var known = ReadName(folder);
            var node = Choose(folder, known, wanted);
            journal = (journals ?? ProgramJournals.Sqlite).Open(folder, node, wasThere: known is not null);
            // The id is written last, so a folder with an id has had a journal.
            if (known is null) FileSync.Replace(Path.Combine(folder, ServiceFolder.NodeIdFile), node.Value + "\n");
            return new DataFolder(folder, taken, node, journal);
        }
        catch (Exception e)
        {
            journal?.Dispose();
            taken.Dispose();
            if (e is UnusableJournalException unusable) throw ProgramJournals.Refusal(unusable);
            if (DiskFull.IsCause(e)) throw ProgramJournals.Refusal(DiskFull.Refuse(folder, e));
            if (e is IOException or UnauthorizedAccessException)
                throw new StartupException($"Can't write to the data folder {folder}: {e.Message}", e);
            throw;
        }
    }

    /// <summary>Closes the journal cleanly and releases the folder.</summary>
    public void Dispose()
    {
        Journal.Dispose();
        held.Dispose();
    }

    private static T Read<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"Can't read the data folder {path}: {e.Message}", e);
        }
    }

    private static string? OwnerOf(string folder) => ReadName(folder)?.Value;

    private static NodeId? ReadName(string folder)
    {
        var file = Path.Combine(folder, ServiceFolder.NodeIdFile);
        if (!File.Exists(file)) return null;
        return UserInput.Parse(
            () => NodeId.Parse(File.ReadAllText(file).Trim()),
            e => new StartupException($"{file} is damaged: {e.Message} Write the id of this node into it.", e));
    }

    private static NodeId Choose(string folder, NodeId? known, NodeId? wanted)
    {
        if (known is { } name && wanted is { } other && name != other)
            throw new StartupException(
                $"The data folder {folder} belongs to node {name}, but RAFT_NODE_ID is {other}. Set RAFT_DATA to the "
                + $"folder of {other}.");
        return wanted ?? known ?? UserInput.Parse(
            () => NodeId.Parse(Environment.MachineName),
            e => new StartupException($"The host name is not a valid node id: {e.Message} Set RAFT_NODE_ID.", e));
    }
}
