using Raft.Actors.Configuration;
using Raft.Actors.Sqlite;

namespace Raft.Hosting;

/// <summary>Names the folders that a developer deletes to begin again. <c>Raft:Data</c> may have other files, too.</summary>
internal static class DevelopmentData
{
    public static FreshStart In(string data) => new(() => NodesIn(data) is [_, ..] folders
        ? $"To begin again without any data, stop all nodes and delete {string.Join(" and ", folders)}."
        : null);

    private static string[] NodesIn(string data)
    {
        try
        {
            return [.. Directory.EnumerateDirectories(data).Where(SqliteServiceJournals.AreIn).Order(StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
