using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Events;

namespace Raft.Actors.Backups;

/// <summary>What a journal has, as far as a restore cares.</summary>
internal enum JournalUse
{
    Blank,

    /// <summary>The first part of a restore.</summary>
    CutOff,

    /// <summary>All of a restore from an archive, which no node has begun.</summary>
    Restored,
    Used,
}

internal static class JournalUses
{
    /// <exception cref="IOException">The journal can't be read.</exception>
    public static async Task<JournalUse> ReadAsync(ActorSystem system, string persistenceId)
    {
        // A node's own snapshot begins as a restore does.
        var use = await ReadStartAsync(system, persistenceId).ConfigureAwait(false);
        return use == JournalUse.CutOff ? await ReadStartAsync(system, persistenceId, long.MaxValue).ConfigureAwait(false) : use;
    }

    /// <summary>Reads the first events. A few tell whether the journal is blank.</summary>
    /// <exception cref="IOException">The journal can't be read.</exception>
    public static Task<JournalUse> ReadStartAsync(ActorSystem system, string persistenceId, long events = 16)
    {
        var found = new TaskCompletionSource<JournalUse>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ActorProps.Create(() => new JournalProbe(persistenceId, events, found)));
        return found.Task;
    }

    /// <summary>Returns what a journal has with one more event.</summary>
    public static JournalUse After(this JournalUse use, object next) => (use, next) switch
    {
        (JournalUse.Blank, JournalBegun) => JournalUse.Blank,
        (JournalUse.Blank or JournalUse.CutOff, SnapshotPartSaved or SnapshotSaved { IsBase: true }) => JournalUse.CutOff,
        (JournalUse.CutOff, EntriesAppended) => JournalUse.CutOff,
        (JournalUse.CutOff, RestoreCompleted) => JournalUse.Restored,
        _ => JournalUse.Used,
    };
}
