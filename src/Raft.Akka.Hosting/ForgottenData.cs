using Raft.Actors.Configuration;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>Refuses settings with which a node would overlook its data and begin empty.</summary>
internal static class ForgottenData
{
    private const string ToBeginEmpty = "or to begin empty, choose another Raft:Data.";

    /// <param name="settings">The service's settings.</param>
    /// <param name="node">The node's id.</param>
    /// <param name="isSole">Whether the node is the whole service, so that no other node has a folder beside its own.</param>
    /// <exception cref="RaftConfigurationException">The settings lead to no journal, and one may be the node's own.</exception>
    public static void CheckFolder(ServiceSettings settings, string node, bool isSole)
    {
        static bool HasJournal(string folder) => SqliteServiceJournals.AreIn(folder) || new JournalMove(folder).IsDone;
        var (data, own) = (settings.Data, Path.Combine(settings.Data, node));
        if (settings.Postgres is null && new JournalMove(own).IsDone)
            throw new RaftConfigurationException($"The journal of {own} is in PostgreSQL. Set Raft:Postgres; {ToBeginEmpty}");
        if (!Directory.Exists(data) || Directory.Exists(own)) return;
        if (HasJournal(data))
            throw new RaftConfigurationException($"{data} has a journal, but Raft:Data must have a folder for each node. "
                + $"Move its files to {own}, and keep the node's id.");
        if (isSole && Directory.EnumerateDirectories(data).Order().FirstOrDefault(HasJournal) is { } other)
            throw new RaftConfigurationException(
                $"{data} has the journal of {Path.GetFileName(other)}, and none of {node}. Set Raft:NodeId to "
                + $"{Path.GetFileName(other)}; {ToBeginEmpty}");
    }

    /// <summary>A sole node grows into a cluster only under its own name. Members with other names would begin empty.</summary>
    /// <exception cref="RaftConfigurationException">The only journal is that of a sole node, which the members lack.</exception>
    public static void RequireFirstNode(ServiceSettings settings)
    {
        const string First = ServiceSettings.FirstNode;
        if (settings.Members.Count > 1 && settings.Members.All(member => member.Id.Value != First)
            && Directory.Exists(settings.Data)
            && Directory.EnumerateDirectories(settings.Data).Where(SqliteServiceJournals.AreIn).Select(Path.GetFileName)
                .ToArray() is [First])
            throw new RaftConfigurationException(
                $"{settings.Data} has the journal of {First}, which Raft:Members does not name. To keep its data, call one "
                + $"member {First}; {ToBeginEmpty}");
    }
}
