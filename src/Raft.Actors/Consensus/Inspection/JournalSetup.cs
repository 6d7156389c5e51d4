using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Configuration;

namespace Raft.Actors.Inspection;

/// <summary>
/// Passes a journal into an ActorSystem. It is opened at its first use, so a start that fails before has nothing to release.
/// </summary>
/// <param name="open">Opens the journal, once.</param>
/// <param name="folder">The folder that the process holds for the journal; null for none.</param>
internal sealed class JournalSetup(Func<ActorSystem, IReportingJournal> open, string? folder = null) : Setup
{
    private string? Folder => folder;

    /// <summary>Returns the folder of a system's journal; null if it has none.</summary>
    public static string? FolderOf(ActorSystem system) =>
        system.Settings.Setup.Get<JournalSetup>() is { HasValue: true } setup ? setup.Value.Folder : null;

    /// <summary>Returns the journal of a system; null if it has one that reports nothing.</summary>
    /// <exception cref="RaftConfigurationException">The journal can't be opened.</exception>
    public static IReportingJournal? JournalOf(ActorSystem system) =>
        system.Settings.Setup.Get<JournalSetup>() is { HasValue: true } setup
            ? system.GetOrAdd(setup.Value.OpenLater).Journal.Value
            : null;

    private Opened OpenLater(ActorSystem system) => new(new Lazy<IReportingJournal>(() => open(system)));

    private sealed record Opened(Lazy<IReportingJournal> Journal) : IExtension;
}
