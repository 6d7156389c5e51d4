using Raft.Actors.Events;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Attacks;

/// <summary>Changes the messages and the events of one node, with no key but that of this node.</summary>
/// <param name="attack">What to change.</param>
/// <param name="liar">The node.</param>
/// <param name="from">The entry that is changed.</param>
internal sealed class Forgery(Attack attack, SimulatedNode liar, LogIndex from)
{
    private SignedHead? _earlier;

    /// <summary>Returns what the node sends in place of a message; the message itself if the attack has no use for it.</summary>
    public object Of(object message) => (attack, message) switch
    {
        (Attack.ForgedEntry, AppendEntries { Entries.Count: > 0 } append) => append with { Entries = Changed(append.Entries) },
        (Attack.ForgedSignature, AppendEntries { Entries.Count: > 0 } append) =>
            append with { Head = append.Head! with { Signature = Flipped(append.Head.Signature) } },
        (Attack.Replay, AppendEntries { Head: { } head } append) when (_earlier ??= head).Head != head.Head =>
            append with { Head = _earlier },
        (Attack.Equivocation, AppendEntries { Head.Head: { } head } append) when head.Last.Index >= from =>
            append with { Entries = Forked(append.Entries, liar.View.Log), Head = Resigned(head, liar.View.Log) },
        (Attack.ForgedSnapshot, InstallSnapshot part) => part with { Data = Flipped(part.Data), Hash = null },
        (Attack.Slander, HeadsSeen { Heads: [.., { Head: var head }] } seen) when head.Signer != liar.View.Id =>
            seen with { Heads = [liar.Settings.Keys!.Sign(head with { Last = head.Last with { Hash = new(1, 1) } })] },
        _ => message,
    };

    /// <summary>Returns what the disk has in place of an event.</summary>
    public RaftEvent OfEvent(RaftEvent e) => (attack, e) switch
    {
        (Attack.RewrittenSnapshot, SnapshotPartSaved part) => part with { Bytes = Flipped(part.Bytes) },
        (Attack.RewrittenSnapshot, SnapshotSaved saved) => saved with { Hash = null },
        (Attack.RewrittenSnapshot, _) => e,
        (_, EntriesAppended appended) => appended with { Entries = Stored(appended.Entries), Head = Stored(appended.Head) },
        (_, SnapshotEntriesSaved kept) => kept with { Entries = Stored(kept.Entries) },
        (_, SnapshotSaved saved) => saved with { Head = Stored(saved.Head) },
        _ => e,
    };

    private static byte[] Flipped(ReadOnlyMemory<byte> bytes) =>
        bytes.IsEmpty ? [] : [.. bytes.Span[..^1], (byte)~bytes.Span[^1]];

    /// <summary>Changes the origin of the first entry: the workload's state machine might fail on another command.</summary>
    private static LogEntry[] Changed(IReadOnlyList<LogEntry> entries) => ChainLink.Chain(
        [entries[0] with { Origin = new KeyedCommand(new("forged")) }, .. entries.Skip(1)], entries[0].Link!.Previous);

    private LogEntry ForkAt(LogIndex index, RaftLog log) => Changed(log.Range(from, index))[^1];

    private LogEntry[] Forked(IReadOnlyList<LogEntry> entries, RaftLog log) =>
        [.. entries.Select(e => e.Index >= from && log.Contains(e.Index, e.Term) ? ForkAt(e.Index, log) : e)];

    private SignedHead Resigned(Head head, RaftLog log) =>
        liar.Settings.Keys!.Sign(head with { Signer = liar.View.Id, Last = ForkAt(head.Last.Index, log).Point });

    private IReadOnlyList<LogEntry> Stored(IReadOnlyList<LogEntry> entries) =>
        attack == Attack.RewrittenEntry && entries[0].Index > from ? entries : Forked(entries, liar.View.Disk.Log);

    private SignedHead? Stored(SignedHead? signed) =>
        attack == Attack.ResignedLog && signed?.Head.Last == liar.View.Disk.Log.Last
            ? Resigned(signed.Head, liar.View.Disk.Log)
            : signed;
}
