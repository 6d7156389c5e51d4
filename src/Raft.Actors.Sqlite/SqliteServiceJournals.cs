using Akka.Hosting;
using Microsoft.Data.Sqlite;
using Raft.Actors.Backups;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>The journals of <c>WithSqliteJournal</c>. Each node has its own in its folder, so none is set aside.</summary>
internal sealed class SqliteServiceJournals : IServiceJournals
{
    private static readonly string Owners = $"""
        SELECT names.persistence_id, event.manifest, event.message
        FROM (SELECT persistence_id, MAX(CASE WHEN manifest IN ({JournalOwner.Manifests}) THEN ordering END) AS newest
              FROM journal WHERE identifier = {RaftSerializer.Id} AND deleted = 0 GROUP BY persistence_id) AS names
        LEFT JOIN journal AS event ON event.ordering = names.newest
        ORDER BY names.persistence_id
        """;

    /// <summary>Returns whether a folder has a journal.</summary>
    public static bool AreIn(string folder) => File.Exists(Path.Combine(folder, SqliteJournals.FileName));

    public void AddTo(AkkaConfigurationBuilder akka, string folder) => akka.WithSqliteJournal(folder);

    public IReadOnlyList<JournalOwner> OwnersIn(string folder)
    {
        var file = new JournalFile(Path.Combine(folder, SqliteJournals.FileName));
        try
        {
            using var connection = file.OpenForReading();
            return new SqliteCommand(Owners, connection).ReadAll(JournalOwner.Of);
        }
        catch (SqliteException e)
        {
            throw new UnusableJournalException($"{file.Path} can't be read: {e.Message}", e);
        }
    }

    public IReadOnlyList<NodeId> SetAside(
        IReadOnlyList<GroupJournal> groups, IReadOnlyList<NodeId> members, NodeId? kept, ClusterId successor) => [];

    public string? SetAsideStatement(IReadOnlyList<GroupJournal> groups, IReadOnlyList<NodeId> nodes, ClusterId successor) =>
        null;
}
