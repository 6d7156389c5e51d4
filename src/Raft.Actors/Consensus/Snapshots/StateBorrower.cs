using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Snapshots;

/// <summary>
/// Gets a state for a node that has lost it and hears no leader. Its log may be the newest, so that no other node can be elected
/// (docs/design/state-store.md). It asks all members, and gives its committed entries to one whose state is too old.
/// </summary>
internal sealed class StateBorrower(
    NodeContext node, IRaftState state, DurableSender send, StateMachineLink machine, NodeSnapshots snapshots, LogReader reader,
    SnapshotInstaller installer)
{
    /// <summary>After so many election timeouts without a part, the node takes the parts of another one.</summary>
    private const int LenderTimeouts = 3;

    /// <summary>It then looks at its own store again, and once in so many further timeouts.</summary>
    private const int TimeoutsPerLook = 20;

    private NodeId? _lender;
    private int _timeouts;

    /// <summary>The node has no state, and has heard no leader for an election timeout.</summary>
    public void OnElectionTimeout()
    {
        _timeouts = state.Leader is null ? _timeouts + 1 : 1;
        if (_timeouts >= LenderTimeouts) _lender = null;
        if (_timeouts % TimeoutsPerLook == LenderTimeouts && !installer.IsCompleting && machine.Store.WouldOpen(snapshots.Newest))
        {
            node.WarnOnce($"{node.Id} gets no snapshot, and restarts with the state that it has on its own disk.");
            node.Stop();
            return;
        }

        var (log, commit) = (state.Log, state.CommitIndex);
        var committed = new LogPoint(commit, log.TermAt(commit)!.Value, Time: default);
        var needed = machine.NeedsStateAt(commit)!.Value;
        var request = new RequestState(state.Cluster, node.Id, state.Term, log.Start, committed, needed)
        {
            Ahead = machine.Store.Ahead?.Last,
        };
        foreach (var member in state.Members.Current.All.Where(member => member.Node != node.Id))
            send.WhenTermDurable(node.Peers[member.Node], request);
    }

    /// <summary>This node's log does not reach that of a borrower, but a store that is ahead of its journal may.</summary>
    public void OfferAhead(RequestState request)
    {
        if (state.CommitIndex >= request.Start.Index || machine.Store.Ahead is not { Last: var ahead }) return;
        var start = state.Log.Start;
        send.WhenTermDurable(
            node.Sender, new RequestState(state.Cluster, node.Id, state.Term, start, start, ahead.Index) { Ahead = ahead });
    }

    public void OnRequestCommitted(RequestCommitted request)
    {
        var (asker, first, log) = (node.Sender, request.After.Next(), state.Log);
        void Lend(IReadOnlyList<LogEntry> entries)
        {
            if (log.TermAt(request.After) is not { } term || entries is []) return;
            var committed = reader.Fitting(entries).TakeWhile(entry => entry.Index <= state.CommitIndex);
            send.WhenTermDurable(asker, new EntriesLent(
                new AppendEntries(
                    state.Cluster, node.Id, state.Term, request.After, term, [.. committed], state.CommitIndex, round: 0)));
        }

        if (!machine.IsLost || first < log.FirstIndex || first > state.CommitIndex) return;
        if (first <= log.InMemoryAfter.Index) reader.Read(first, Lend);
        else Lend(log.Slice(first, node.Settings.MaxAppendEntries, node.Settings.MaxAppendBytes));
    }

    /// <summary>
    /// The sender has lost the end of its log, but not its store. If this log leads up to that store, the sender can go on from
    /// it, and then lend its state.
    /// </summary>
    public void Confirm(LogPoint ahead)
    {
        if (!machine.IsLost || state.Leader is not null || !machine.Store.IsInLog(ahead)) return;
        var members = state.Members.History.AsOf(ahead.Index);
        var part = new InstallSnapshot(
            state.Cluster, node.Id, state.Term, ahead, length: 0, offset: 0, default, part: 0, round: 0)
        {
            Incarnations = members.Incarnations,
            Members = members.IfChanged(),
        };
        send.WhenTermDurable(node.Sender, new StateLent(state.Term, part));
    }

    /// <summary>The parts of two snapshots would keep replacing each other, so the first sender counts.</summary>
    public void OnStateLent(StateLent lent)
    {
        if (state.Leader is not null || !installer.Needs(lent.Part.Last.Index)) return;
        if (lent.Part.Length == 0) installer.AdoptAhead(lent.Part);
        if (lent.Part.Length == 0 || !machine.IsLost || (_lender ??= lent.From) != lent.From) return;
        installer.OnPart(lent.Part);
        if (snapshots.Reception?.IsOf(lent.Part) == true) _timeouts = 0;
    }
}
