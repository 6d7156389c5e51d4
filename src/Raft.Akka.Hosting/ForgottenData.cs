using Akka.Actor;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>Refuses settings with which a node would overlook its data and begin empty.</summary>
internal static class ForgottenData
{
    private const string JournalFile = "journal.db";
    public const string ToBeginEmpty = "or to begin empty, choose another Raft:Data.";

    public static bool HasSqliteJournal(string folder) => File.Exists(Path.Combine(folder, JournalFile));

    /// <summary>Returns whether groups have used a folder with a journal in PostgreSQL.</summary>
    public static bool HasPostgresJournal(string folder) => File.Exists(Path.Combine(folder, "postgres", "journal-groups"));

    /// <param name="data">The folder that has a folder for each node.</param>
    /// <param name="node">The node's id.</param>
    /// <param name="isSole">Whether the node is the whole service, so that no other node has a folder beside its own.</param>
    /// <exception cref="RaftConfigurationException">The node has no folder, and a journal may be its own.</exception>
    public static void CheckFolder(string data, string node, bool isSole)
    {
        static bool HasJournal(string folder) => HasSqliteJournal(folder) || HasPostgresJournal(folder);
        if (!Directory.Exists(data) || Directory.Exists(Path.Combine(data, node))) return;
        if (HasJournal(data))
            throw new RaftConfigurationException(
                $"{data} has a journal, but Raft:Data must have a folder for each node. Move its files to "
                + $"{Path.Combine(data, node)}, and keep the node's id.");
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
            && Directory.EnumerateDirectories(settings.Data).Where(HasSqliteJournal).Select(Path.GetFileName)
                .ToArray() is [First])
            throw new RaftConfigurationException(
                $"{settings.Data} has the journal of {First}, which Raft:Members does not name. To keep its data, call one "
                + $"member {First}; {ToBeginEmpty}");
    }

    /// <summary>
    /// Returns a sentence if the journal has no group of the actors but a set that the program lacks, or has only groups that the
    /// program lacks. Any other new group beside a lacking one may be meant, so that is only logged.
    /// </summary>
    /// <param name="system">The ActorSystem, whose groups have not started.</param>
    /// <param name="actors">The name of the actors' groups; null if there are none.</param>
    /// <param name="log">The log.</param>
    public static string? WhyGroupsAreOverlooked(ActorSystem system, string? actors, ILogger log)
    {
        if (JournalSetup.FolderOf(system) is not { } folder
            || system.Settings.Setup.Get<RaftSetup>() is not { HasValue: true, Value: var hosted })
            return null;
        var stored = JournalSetup.GroupsIn(JournalSetup.JournalOf(system)!.Names, Path.GetFileName(folder));

        // The ids of groups that were created at run time end with a log index.
        if (hosted.Kinds is not null) stored = [.. stored.Where(name => Numbered(name, '.') is null)];
        string[] lacking = [.. stored.Where(name => !hosted.Groups.Any(group => Matches(group, name)))];
        var set = lacking.Select(SetOf).FirstOrDefault(name => name is not null);
        if (actors is not null && set is not null && !stored.Any(name => SetOf(name) == actors))
            return $"{folder} has the groups of '{set}', and none of '{actors}'. If they are actors, set Raft:Actors:Name to "
                + $"{set}; if not, keep them in the program for one more start; {ToBeginEmpty}";

        // With placement, a node has replicas of only some groups, and its readiness names those that the program lacks.
        bool IsPlaced(NamedGroup one) => RaftConfig.IsPlaced(system.Settings.Config.WithFallback(RaftConfig.Reference), one.Id);
        if (lacking.Length == 0 || (stored.Contains(RaftGroups.SystemGroup) && hosted.Groups.Any(IsPlaced))
            || hosted.Groups.FirstOrDefault(group => !stored.Any(name => Matches(group, name))) is not { } added)
            return null;
        if (lacking.Length == stored.Length)
            return $"{folder} has the group '{lacking[0]}', and none that the program names. Keep that name; {ToBeginEmpty}";
        log.Doubtful($"The group '{added.Id}' is new, and the data of '{lacking[0]}' is unused. A group can't be renamed.");
        return null;
    }

    private static bool Matches(NamedGroup group, string name) =>
        group.Set is { } set ? SetOf(name) == set.Name : group.Id.Value == name;

    private static string? SetOf(string group) => Numbered(group, '-');

    private static string? Numbered(string group, char separator) =>
        group.LastIndexOf(separator) is > 0 and var end && ulong.TryParse(group.AsSpan(end + 1), out _) ? group[..end] : null;
}
