using Raft.Actors.Events;
using Raft.Actors.GroupStates;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Catalog;

/// <summary>What a recovery would find in the journal of one group. Pure.</summary>
/// <param name="isCatalog">Whether it is the system group, whose snapshot and log are kept for <see cref="Groups"/>.</param>
internal sealed class StoredReplica(bool isCatalog)
{
    private readonly JournalReplay _replay = new();
    private readonly MemberHistory _members = new(ClusterConfiguration.First([], []), MembersCodec.Decode);
    private readonly List<ReadOnlyMemory<byte>> _parts = [];
    private ReadOnlyMemory<byte>[] _snapshot = [];
    private List<LogEntry> _log = [];
    private bool _hasEntries;
    private bool _isDamaged;

    /// <summary>Its cluster; null if it has none.</summary>
    public ClusterId? Cluster { get; private set; }

    /// <summary>Whose journal it is; null if it has no cluster.</summary>
    public NodeId? Node { get; private set; }

    /// <summary>The random number of the node's incarnation; 0 if the journal has none.</summary>
    public long Journal { get; private set; }

    /// <summary>Whether its log ends with this incarnation as the only voter, so that nothing is committed without it.</summary>
    public bool IsSoleVoter => _members.Current is { Voters: [var voter], IsJoint: false }
        && voter.Node == Node && (voter.Journal == 0 || voter.Journal == Journal);

    /// <summary>No entry of the journal has a higher index.</summary>
    public long HighestIndex { get; private set; }

    /// <summary>The end of the system group's log.</summary>
    public LogIndex LastIndex => _log is [.., var last] ? last.Index : _replay.Snapshot?.Last.Index ?? default;

    /// <summary>The state store that its newest snapshot names; null for none.</summary>
    public long? Store => _replay.Snapshot is { IsCheckpoint: true } checkpoint ? checkpoint.Store : null;

    /// <summary>Whether the journal is whole, and has entries or a snapshot.</summary>
    public bool HasState { get; private set; }

    /// <summary>Takes the next event.</summary>
    public void Add(RaftEvent e, long sequenceNr)
    {
        if (_replay.LastSequenceNr == 0) _replay.BeginAt(sequenceNr, e is JournalBegun);
        HighestIndex = Math.Max(HighestIndex, JournalEnd.IndexIn(e));
        Journal = e switch
        {
            JournalBegun begun => begun.Self.Journal,
            ReadmissionSought sought => sought.Self.Journal,
            SnapshotSaved { Self: { } self } => self.Journal,
            _ => Journal,
        };
        _isDamaged |= e is DamagedEvent || sequenceNr != _replay.LastSequenceNr + 1;
        try
        {
            if (!_replay.IsReplaced(e, Term.Zero)) Replay(e, sequenceNr);
        }
        catch (InvalidOperationException)
        {
            _isDamaged = true;
        }

        _replay.OnReplayed(e, sequenceNr);
    }

    /// <summary>The journal ends with this event.</summary>
    public void End(long sequenceNr) => HasState = !_isDamaged && !_replay.IsBehindDeleted
        && sequenceNr == _replay.LastSequenceNr && (_hasEntries || _replay.Snapshot is not null);

    /// <summary>Returns the catalogue after the whole log, all of which a recovery commits.</summary>
    public IReadOnlyList<CatalogEntry> Groups()
    {
        var catalog = new GroupCatalog();
        var sessions = new SessionTable(
            entry => ((IStateMachine)catalog).Apply(new CommandContext(entry.Index, entry.Term, entry.Time), entry.Command));
        var reading = new SnapshotReading(sessions.Restore, catalog);
        for (var i = 0; i < _snapshot.Length; i++) reading.Read(_snapshot[i], isLast: i == _snapshot.Length - 1);
        foreach (var entry in _log.SkipWhile(entry => entry.Index <= _replay.Snapshot?.Last.Index)) sessions.Apply(entry);
        return catalog.Entries;
    }

    private void Begin(ClusterFormed formed)
    {
        (Cluster, Node) = (formed.Cluster, formed.Node);
        _members.Restart(formed.Members ?? ClusterConfiguration.First(formed.Voters, formed.Participants));
    }

    private void Replay(RaftEvent e, long sequenceNr)
    {
        switch (e)
        {
            case ClusterFormed formed: Begin(formed); break;
            case ReadmissionSought sought: (Cluster, Node) = (Cluster ?? sought.Formed.Cluster, sought.Formed.Node); break;
            case ClusterRecovered recovered: Cluster = recovered.Cluster; break;
            case EntriesAppended appended:
                _hasEntries = true;
                _members.Append(appended.Entries);
                if (isCatalog) _log.AddRange(appended.Entries);
                break;
            case LogTruncated truncated:
                _log.RemoveAll(entry => entry.Index >= truncated.From);
                _members.TruncateFrom(truncated.From);
                break;
            case SnapshotPartSaved part:
                _replay.Add(part, sequenceNr);
                if (part.Offset == 0) _parts.Clear();
                if (isCatalog) _parts.Add(part.Bytes);
                break;
            case SnapshotEntriesSaved kept: _replay.Add(kept); break;
            case SnapshotSaved saved:
                _isDamaged |= !_replay.IsWhole(saved, Term.Zero);
                Begin(saved.Formed);
                _snapshot = [.. _parts];
                _log = [.. saved.Kept is null ? saved.Entries : _replay.Kept];
                _members.Append(_log);
                foreach (var later in saved.Kept is null ? [] : _replay.LogEventsSince) Replay(later, sequenceNr);
                _replay.Complete(saved);
                break;
            default: break;
        }
    }
}
