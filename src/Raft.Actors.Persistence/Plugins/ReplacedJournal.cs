using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>
/// The journal of the nodes, which would be the default without the Raft journal. No plugin can list its actors, so each actor is
/// looked up when it recovers. Thread-safe.
/// </summary>
internal sealed class ReplacedJournal(ActorSystem system, string plugin)
{
    private readonly IActorRef _journal = Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(plugin);
    private readonly PersistenceGroups _groups = PersistenceGroups.Of(system);
    private readonly FormerPlugins _former = FormerPlugins.Of(system);

    public static string PluginOf(ActorSystem system) =>
        DefaultJournal.OfNodes(system.Settings.Config) ?? system.Settings.Config.GetString(DefaultJournal.Key);

    /// <summary>Returns whether it is a journal of Akka.Persistence.Sql, as those of the packages are.</summary>
    public static bool IsSql(ActorSystem system) => system.Settings.Config.HasPath($"{PluginOf(system)}.tag-write-mode");

    public static string HowToIgnore(string id) =>
        $"To go on with only what the Raft journal has, let the persistence option IgnoreFormerEvents return true for {id}.";

    /// <summary>Refuses the recovery of an actor that would miss events.</summary>
    /// <param name="id">The actor.</param>
    /// <param name="highest">Its highest sequence number in the Raft journal.</param>
    /// <param name="token">Stops waiting.</param>
    /// <exception cref="InvalidOperationException">This journal has other events of it, or can't be read.</exception>
    public async Task RequireImportedAsync(string id, long highest, CancellationToken token)
    {
        if (_former.Ignores(id)) return;
        var answer = await _journal.Ask<object>(
            asker => new ReplayMessages(fromSequenceNr: 1, toSequenceNr: 0, max: 0, id, asker), timeout: null, token)
            .ConfigureAwait(false);
        if (answer is not RecoverySuccess { HighestSequenceNr: var former })
            throw new InvalidOperationException(
                $"{plugin} can't be read, and may have events of {id}.", (answer as ReplayMessagesFailure)?.Cause);
        if (Math.Min(former, highest) is > 0 and var shared && !await IsCopiedAsync(id, shared, token).ConfigureAwait(false))
            throw new InvalidOperationException(
                $"{id} has one history in {plugin} and another in the Raft journal, and they can't be joined. {HowToIgnore(id)}");
        if (former > highest)
            throw new InvalidOperationException(
                $"{id} has events up to sequence number {former} in {plugin}, so it would recover from the Raft journal without "
                + $"them. Copy them with RaftPersistenceImport{(IsSql(system) ? ".FromNodeJournalAsync" : "")} "
                + "(docs/persistence.md).");
    }

    /// <summary>A copy keeps its writer. An event that the Raft journal has deleted tells nothing.</summary>
    private async Task<bool> IsCopiedAsync(string id, long number, CancellationToken token)
    {
        var group = await _groups.GetAsync(id).ConfigureAwait(false);
        var read = new Read { Selection = Selection.ByPersistenceId, Name = id, After = number - 1, To = number };
        if ((await group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false)).Rows is not [var row]) return true;
        var copy = Event.Parser.ParseFrom(row.Body);
        return await EventAsync(id, number, token).ConfigureAwait(false) is { } original
            ? copy.Writer == (original.WriterGuid ?? "")
            : copy.IsImported;
    }

    /// <summary>The event may be of a class that the application has dropped since its import.</summary>
    private async Task<IPersistentRepresentation?> EventAsync(string id, long number, CancellationToken token)
    {
        try
        {
            var replay = await Replay.ReadAsync(system, _journal, id, (number, number, 1), token).ConfigureAwait(false);
            return replay.Events.FirstOrDefault();
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            throw new InvalidOperationException(
                $"Event {number} of {id} in {plugin} can't be read, and may be of another history. {HowToIgnore(id)}", e);
        }
    }
}
