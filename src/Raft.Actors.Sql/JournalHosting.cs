using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.RocksDb;

namespace Raft.Actors.Sql;

/// <summary>Gives an ActorSystem of Akka.Hosting its journal.</summary>
internal static class JournalHosting
{
    /// <summary>Adds a journal that is opened when the ActorSystem starts, and closed when it ends.</summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="folder">The full path of the folder to lock; null for none.</param>
    /// <param name="open">Opens the journal.</param>
    /// <param name="held">The lock of the folder, if the caller has taken it; the journal releases it.</param>
    /// <param name="isLocal">Whether the journal is in the folder.</param>
    public static AkkaConfigurationBuilder WithJournal(
        this AkkaConfigurationBuilder builder, string? folder,
        Func<ActorSystem, JournalHost, INodeJournal> open, FileStream? held = null, bool isLocal = false) =>
        builder.WithStateStores(isLocal).With(new JournalSetup(system => Open(system, folder, held, open), folder));

    /// <summary>Replaces that journal by one that the caller has opened, to learn its node's id, and will close.</summary>
    public static AkkaConfigurationBuilder WithOpenedJournal(
        this AkkaConfigurationBuilder builder, string folder, INodeJournal opened) =>
        builder.With(new JournalSetup(_ => opened, folder));

    /// <summary>The last call counts, as it does in the configuration.</summary>
    private static AkkaConfigurationBuilder With(this AkkaConfigurationBuilder builder, JournalSetup setup)
    {
        builder.Setups.RemoveWhere(other => other is JournalSetup);
        DefaultJournal.Keep(builder);
        return builder.AddSetup(setup).StartActors((system, _) => { JournalSetup.JournalOf(system); });
    }

    private static INodeJournal Open(
        ActorSystem system, string? folder, FileStream? held, Func<ActorSystem, JournalHost, INodeJournal> open)
    {
        var log = new BusLogging(system.EventStream, "Journal", typeof(JournalHosting), system.Settings.LogFormatter);
        var names = SettingNames.Of(system);
        var host = new JournalHost
        {
            Info = text => log.Info("{0}", text),
            Warn = text => log.Warning("{0}", text),
            ConnectionSetting = names.Database,
            ClusterSetting = names.JournalCluster,
        };
        FileStream? locked = null;
        INodeJournal? journal = null;
        try
        {
            locked = held ?? (folder is null ? null : Lock(folder));
            journal = open(system, host);
            CloseAtEnd(system, () => Close(journal, locked));
            return journal;
        }
        catch (Exception e)
        {
            Close(journal, locked);
            if (e is UnusableJournalException) throw new RaftConfigurationException(e.Message, e);
            if (e is IOException or UnauthorizedAccessException)
                throw new RaftConfigurationException(
                    $"The journal in {folder} can't be used ({e.Message.TrimEnd('.')}): check that this process may write to the "
                    + "folder, and that its disk is local and works.",
                    e);
            throw;
        }
    }

    /// <summary>
    /// Akka.NET waits only for the callback that was registered last. So an actor registers this one again when the system stops
    /// it, however that began, and the host stops only when the folder is free.
    /// </summary>
    private static void CloseAtEnd(ActorSystem system, Action close)
    {
        system.RegisterOnTermination(close);
        ((ExtendedActorSystem)system).SystemActorOf(ActorProps.Create(() => new Closing(close)), "raft-journal-closing");
    }

    private static FileStream Lock(string folder) => FolderLock.Take(folder) ?? throw new UnusableJournalException(
        $"The journal in {folder} is locked: check that no other process uses the folder.");

    /// <summary>After a failed sync, another ActorSystem of this process would read the same memory.</summary>
    private static void Close(INodeJournal? journal, FileStream? locked)
    {
        journal?.Dispose();
        if (journal?.Failure is null) locked?.Dispose();
        else KeptOpen.Add(locked);
    }

    private sealed class Closing(Action close) : UntypedActor
    {
        protected override void OnReceive(object message) => Unhandled(message);

        protected override void PostStop() => Context.System.RegisterOnTermination(close);
    }
}
