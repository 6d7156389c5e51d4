using System.Text.RegularExpressions;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Hosting.Settings;

namespace Raft.Hosting;

/// <summary>Refuses settings with which a node would overlook its data and begin empty.</summary>
internal static class ForgottenData
{
    private const string JournalFile = "journal.db";

    public static bool HasSqliteJournal(string folder) => File.Exists(Path.Combine(folder, JournalFile));

    /// <param name="data">The folder that has a folder for each node.</param>
    /// <param name="node">The node's id.</param>
    /// <param name="isSole">Whether the node is the whole service, so that no other node has a folder beside its own.</param>
    /// <exception cref="RaftConfigurationException">The node has no folder, and a journal may be its own.</exception>
    public static void CheckFolder(string data, string node, bool isSole)
    {
        if (!Directory.Exists(data) || Directory.Exists(Path.Combine(data, node))) return;
        if (HasSqliteJournal(data))
            throw new RaftConfigurationException(
                $"{data} has a journal, but Raft:Data must have a folder for each node. Move its files to "
                + $"{Path.Combine(data, node)}, and keep the node's id.");
        if (isSole && Directory.EnumerateDirectories(data).Order().FirstOrDefault(HasSqliteJournal) is { } other)
            throw new RaftConfigurationException(
                $"{data} has the journal of {Path.GetFileName(other)}, and none of {node}. Set Raft:NodeId to "
                + $"{Path.GetFileName(other)}; or to begin empty, choose another Raft:Data.");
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
                + $"member {First}; or to begin empty, choose another Raft:Data.");
    }

    /// <summary>Returns a sentence if the journal has no group of the actors, but a set that the program lacks.</summary>
    /// <param name="system">The ActorSystem, whose groups have not started.</param>
    /// <param name="journal">Its journal.</param>
    /// <param name="actors">The name of the actors' groups.</param>
    public static string? WhyActorsAreOverlooked(ActorSystem system, IReportingJournal journal, string actors)
    {
        if (JournalSetup.FolderOf(system) is not { } folder) return null;
        var numbered = new Regex($"^(?:[^/]+/|raft-)((.+)-[0-9]+)[-/]{Regex.Escape(Path.GetFileName(folder))}$");
        var stored = journal.Names.Select(name => numbered.Match(name)).Where(match => match.Success)
            .Select(match => (Group: match.Groups[1].Value, Set: match.Groups[2].Value)).Order().ToArray();
        var hosted = system.Settings.Setup.Get<RaftSetup>().Value;

        // Groups that are created at run time have any names.
        if (hosted.Kinds is { Count: > 0 } || stored.Any(one => one.Set == actors)) return null;
        var lacking = stored.Where(one => !hosted.Groups.Any(group => group.Id.Value == one.Group || group.Set?.Name == one.Set));
        return lacking.Select(one => one.Set).FirstOrDefault() is { } name
            ? $"{folder} has the groups of '{name}', and none of '{actors}'. Set Raft:Actors:Name to {name}; or to begin empty, "
                + "choose another Raft:Data."
            : null;
    }
}
