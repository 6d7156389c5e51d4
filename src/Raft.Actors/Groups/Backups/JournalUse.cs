using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;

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
    public static async Task<JournalUse> ReadStartAsync(ActorSystem system, string persistenceId, long events = 16)
    {
        var use = JournalUse.Blank;
        await ProbeAsync(system, persistenceId, events, (next, _) => use = use.After(next)).ConfigureAwait(false);
        return use;
    }

    /// <summary>Returns the cluster of a whole restore of a file or an archive that no node has begun, or null.</summary>
    /// <exception cref="IOException">The journal can't be read.</exception>
    public static async Task<ClusterId?> FindUnusedRestoreAsync(ActorSystem system, string persistenceId) =>
        (await ReadUnusedRestoreAsync(system, persistenceId).ConfigureAwait(false))?.Formed.Cluster;

    /// <summary>Returns whether a journal has the backup of a single group, and no node has begun it.</summary>
    /// <exception cref="IOException">The journal can't be read.</exception>
    public static async Task<bool> IsRestoredAloneAsync(ActorSystem system, string persistenceId) =>
        await ReadUnusedRestoreAsync(system, persistenceId).ConfigureAwait(false) is { IsRestoredAlone: true };

    /// <summary>Returns whether a journal has the mark of <see cref="LeftOutGroups"/> for a node.</summary>
    /// <returns>False if it can't be read, which its node reports.</returns>
    public static async Task<bool> IsLeftOutAsync(ActorSystem system, string persistenceId, NodeId node)
    {
        JournalBegun? begun = null;
        await ProbeAsync(system, persistenceId, 1, (first, _) => begun = first as JournalBegun)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return begun is { IsLeftOut: true } && begun.Self.Node == node;
    }

    /// <summary>Returns what a journal has with one more event.</summary>
    public static JournalUse After(this JournalUse use, object next) => (use, next) switch
    {
        (JournalUse.Blank, JournalBegun) => JournalUse.Blank,
        (JournalUse.Blank or JournalUse.CutOff, SnapshotPartSaved or SnapshotSaved { IsBase: true }) => JournalUse.CutOff,
        (JournalUse.CutOff, EntriesAppended or RestoreContinued) => JournalUse.CutOff,
        (JournalUse.CutOff, RestoreCompleted) => JournalUse.Restored,
        _ => JournalUse.Used,
    };

    private static async Task<SnapshotSaved?> ReadUnusedRestoreAsync(ActorSystem system, string persistenceId)
    {
        // Only a restore begins with a snapshot, so a usual start reads one event.
        var isRestore = false;
        await ProbeAsync(system, persistenceId, 1, (first, number) => isRestore = first is SnapshotPartSaved && number == 1)
            .ConfigureAwait(false);
        if (!isRestore) return null;
        SnapshotSaved? restored = null;
        var isUnused = false;
        await ProbeAsync(system, persistenceId, long.MaxValue, (next, _) =>
        {
            restored ??= next as SnapshotSaved;
            isUnused = next is RestoreCompleted || (ReferenceEquals(next, restored) && !restored.IsBase);
        }).ConfigureAwait(false);
        return isUnused ? restored : null;
    }

    private static Task ProbeAsync(ActorSystem system, string persistenceId, long events, Action<object, long> read)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ActorProps.Create(() => new JournalProbe(persistenceId, events, read, ended)));
        return ended.Task;
    }
}
