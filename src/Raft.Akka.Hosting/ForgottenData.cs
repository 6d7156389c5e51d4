using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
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

    /// <summary>
    /// Returns a sentence if the journal is another node's or cluster's, has another set instead of the actors', or has only
    /// groups that the program lacks. Any other lacking group may be meant, so that is only logged.
    /// </summary>
    /// <param name="system">The ActorSystem, whose groups have not started.</param>
    /// <param name="actors">The name of the actors' groups; null if there are none.</param>
    /// <param name="log">The log.</param>
    public static string? WhyGroupsAreOverlooked(ActorSystem system, string? actors, ILogger log)
    {
        if (JournalSetup.FolderOf(system) is not { } folder
            || system.Settings.Setup.Get<RaftSetup>() is not { HasValue: true, Value: var hosted })
            return null;
        var config = system.Settings.Config.WithFallback(RaftConfig.Reference);
        Config[] groups = [.. hosted.Groups.Select(group => RaftConfig.ForGroup(config, group.Id))];
        var node = groups.Select(group => group.GetString("raft.node-id", "")).FirstOrDefault(id => id.Length > 0);
        var names = new JournalNames(folder, JournalSetup.JournalOf(system)!.Names, node ?? Path.GetFileName(folder));
        var clusters = groups.Select(group => group.GetString("raft.journal-cluster", ""));
        return names.WhyOverlooked(clusters, "Raft:JournalCluster", log.Doubtful)
            ?? WhyPlacementIsNeeded(config, names.Groups, hosted, log)
            ?? WhyGroupsAreLacking(folder, names.Groups, hosted, actors, log);
    }

    /// <summary>Only placement runs the groups of a split. A program that creates groups may have chosen such a name.</summary>
    private static string? WhyPlacementIsNeeded(Config config, string[] stored, RaftSetup hosted, ILogger log)
    {
        var unplaced = hosted.Groups.Where(group => group.Set is not null && !RaftConfig.IsPlaced(config, group.Id));
        var split = stored.Except(hosted.Groups.Select(group => group.Id.Value))
            .FirstOrDefault(name => Stem(name, '.') is not null && unplaced.Any(group => IsOfSet(name, group.Set!.Name)));
        if (split is null || !stored.Contains(RaftGroups.SystemGroup)) return null;
        if (hosted.Kinds is null) return $"This node has the group {split} from a split. Set Raft:Placement to true again.";
        log.Doubtful($"If the group {split} is from a split, its actors don't answer until Raft:Placement is true again.");
        return null;
    }

    private static string? WhyGroupsAreLacking(string folder, string[] stored, RaftSetup hosted, string? actors, ILogger log)
    {
        // The program doesn't name the system group, nor groups created at run time, whose ids end with a log index.
        var stems = hosted.Groups.Select(group => Stem(group.Id.Value, '.') ?? group.Id.Value);
        bool IsCreated(string name) => Stem(name, '.') is { } stem && !stems.Contains(stem);
        bool IsNamed(string name) => hosted.Groups.Any(g => g.Set is { } of ? IsOfSet(name, of.Name) : g.Id.Value == name);
        string[] lacking = [.. stored.Where(name => !IsNamed(name)
            && !(stored.Contains(RaftGroups.SystemGroup) && (name == RaftGroups.SystemGroup || IsCreated(name))))];
        if (lacking.Length == 0) return null;
        var set = lacking.Select(name => Stem(name, '-')).FirstOrDefault(name => name is not null);
        if (actors is not null && set is not null && !stored.Any(name => IsOfSet(name, actors)))
            return $"{folder} has the groups of '{set}', and none of '{actors}'. If they are actors, set Raft:Actors:Name to "
                + $"{set}; if not, keep them in the program for one more start; {ToBeginEmpty}";
        if (lacking.Length == stored.Length)
            return $"{folder} has the group '{lacking[0]}', and none that the program names. Keep that name; {ToBeginEmpty}";
        log.Doubtful($"The data of {string.Join(", ", lacking)} is unused: the program has no such group, and can't rename one.");
        return null;
    }

    private static bool IsOfSet(string group, string set) => Stem(Stem(group, '.') ?? group, '-') == set;

    private static string? Stem(string group, char separator) =>
        group.LastIndexOf(separator) is > 0 and var end && ulong.TryParse(group.AsSpan(end + 1), out _) ? group[..end] : null;
}
