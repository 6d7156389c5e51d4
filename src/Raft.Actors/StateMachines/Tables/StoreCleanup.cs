using Akka.Event;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>
/// The only one that deletes state stores. It needs proof that a store is superseded, because a journal that does not name it may
/// be the wrong one, or an old copy (docs/design/state-store.md). It logs each deletion, and keeps the other stores.
/// </summary>
internal sealed class StoreCleanup(NodeId node, IStoreFolder folder, ILoggingAdapter log)
{
    private readonly HashSet<long> _reported = [];

    /// <summary>Deletes a store that is known to be superseded, unless it is open.</summary>
    /// <param name="id">The store.</param>
    /// <param name="why">The proof, as a clause.</param>
    public bool Delete(long id, string why)
    {
        var (path, bytes) = folder.FilesOf(id);
        if (!folder.Delete(id)) return false;
        log.Info("{Node} deletes the state store {Path} of {Size}, because {Reason}.", node, path, Readable.Bytes(bytes), why);
        return true;
    }

    public bool IsGone(long id) => folder.FilesOf(id).Bytes == 0;

    /// <summary>Deletes those of some closed stores that have no whole state, or a superseded one.</summary>
    /// <param name="ids">The stores.</param>
    /// <param name="whySuperseded">Returns the proof for a store and its last commit, as a clause; null if there is none.</param>
    public void Review(IEnumerable<long> ids, Func<long, StoreCommit, string?> whySuperseded)
    {
        string? Proof(long id, StoreCommit record) => record.Format > CommitRows.Format ? null
            : record.Index == 0 || record.RestoredBytes > 0 ? "it has only the beginning of a state"
            : whySuperseded(id, record);
        folder.Unused =
            [.. ids.Where(id => RecordOf(id) is not { } record || Proof(id, record) is not { } why || !Delete(id, why))];
        foreach (var (path, bytes) in folder.Unused.Where(_reported.Add).Select(folder.FilesOf))
            log.Warning(
                "{Node} keeps the state store {Path} of {Size}, which its journal does not use. If the node has started with the "
                + "wrong journal, start it with the right one, and it uses that store again. If the group serves and has all "
                + "your data, you can delete that folder.",
                node, path, Readable.Bytes(bytes));
    }

    /// <summary>Returns the last commit of a closed store, which is empty if it has had none; null if it can't be read.</summary>
    public StoreCommit? RecordOf(long id)
    {
        try
        {
            using var store = folder.Open(id);
            return store is null ? null : CommitRows.RecordIn(store) ?? new StoreCommit();
        }
        catch (IOException)
        {
            return null;
        }
    }
}
