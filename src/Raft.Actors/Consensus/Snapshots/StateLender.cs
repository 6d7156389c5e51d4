using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>
/// Sends a node's snapshot to members that have lost their state, while nobody leads (<see cref="StateBorrower"/>).
/// </summary>
internal sealed class StateLender(
    NodeContext node, IRaftState state, DurableJournal journal, DurableSender send, NodeSnapshots snapshots,
    SnapshotRequests requests)
{
    /// <summary>The borrower asks once in each election timeout, which counts as so many heartbeat rounds.</summary>
    private const int RoundsPerRequest = 4;

    private readonly Dictionary<NodeId, Loan> _loans = [];

    /// <summary>Sends the state, or begins what that needs: the borrower's entries, or a snapshot.</summary>
    public void OnRequestState(RequestState request)
    {
        if (state.CommitIndex < request.Needed)
        {
            if (state.CommitIndex >= request.Start.Index && state.CommitIndex < request.Committed.Index) RequestCommitted();
            return;
        }

        if (LoanFor(request) is not { } loan) return;
        loan.Transfer.OnRound(loan.Round += RoundsPerRequest);
        Send(loan);
    }

    /// <summary>Asks the sender of the current message for its entries after the commit index.</summary>
    public void RequestCommitted() =>
        send.WhenDurable(node.Sender, new RequestCommitted(state.Cluster, node.Id, state.Term, state.CommitIndex));

    public void OnReceived(SnapshotReceived reply)
    {
        if (_loans.TryGetValue(reply.From, out var loan) && loan.Transfer.OnReceived(reply.Index, reply.Part, reply.Offset))
            Send(loan);
    }

    private Loan? LoanFor(RequestState request)
    {
        if (_loans.TryGetValue(request.From, out var loan) && loan.Transfer.Index >= request.Needed && IsOpen(loan))
        {
            loan.Borrower = node.Sender;
            return loan;
        }

        if (snapshots.Index < request.Needed) snapshots.Request(node.Now);
        if (snapshots.Index < request.Needed || requests.Open(LogIndex.Zero) is not { } snapshot) return null;
        var last = snapshot.Last.Index;
        node.Logger.Info("{0} sends its state of entry {1} to {2}, which has lost its own", node.Id, last, request.From);
        var transfer = new SnapshotTransfer(last, snapshot.Length, SnapshotSender.WindowOf(node.Settings));
        var outgoing = new OutgoingSnapshot(snapshot, state.Members.History.AsOf(last));
        return _loans[request.From] = new Loan(outgoing, transfer, state.Term) { Borrower = node.Sender };
    }

    private bool IsOpen(Loan loan) => requests.Open(loan.Transfer.Index) == loan.Outgoing.Snapshot;

    private void Send(Loan loan)
    {
        if (state.Leader is not null || !IsOpen(loan)) return;
        loan.Outgoing.Send(journal, loan.Transfer, () => state.Leader is null, data => Lend(loan, data), () => Send(loan));
    }

    /// <summary>The part has no round, so that its answer confirms nothing if this node leads by then.</summary>
    private void Lend(Loan loan, ReadOnlyMemory<byte> data)
    {
        var offset = loan.Transfer.Next;
        var part =
            loan.Outgoing.PartOf(state.Cluster, node.Id, loan.Term, offset, data, loan.Transfer.OnSent(data.Length, loan.Round));
        send.WhenTermDurable(loan.Borrower, new StateLent(state.Term, part));
    }

    private sealed record Loan(OutgoingSnapshot Outgoing, SnapshotTransfer Transfer, Term Term)
    {
        public required IActorRef Borrower { get; set; }

        public long Round { get; set; }
    }
}
