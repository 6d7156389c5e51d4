using Raft.Actors.Protocol;

namespace Raft.Host.Dev;

/// <summary>The event <c>motion</c>: the clock of the nodes, and the messages on their way.</summary>
internal sealed record MotionAnswer(
    double NowMs, int Slowdown, double? StopsAtMs, bool Stepping, IReadOnlyList<MessageAnswer> Messages)
{
    /// <summary>Nobody can follow more messages than these.</summary>
    public const int MaxMessages = 128;

    public static MotionAnswer Of(ClockReading time, bool isStepping, IEnumerable<Flight> flights) => new(
        time.Now.TotalMilliseconds,
        time.Slowdown,
        time.StopsAt?.TotalMilliseconds,
        isStepping,
        [.. flights.Take(MaxMessages).Select(MessageAnswer.Of)]);
}

/// <summary>A message on its way.</summary>
internal sealed record MessageAnswer(
    long Id, string From, string To, string Name, long Term, string Kind, string Text, double SentAtMs, double ArrivesAtMs)
{
    public static MessageAnswer Of(Flight flight)
    {
        var message = flight.Message;
        var (kind, text) = Explain(message);
        return new(
            flight.Id,
            message.From.Value,
            flight.To.Value,
            message.GetType().Name,
            message.Term.Value,
            kind,
            text,
            flight.SentAt.TotalMilliseconds,
            flight.ArrivesAt.TotalMilliseconds);
    }

    /// <summary>Says a message in the words of its sender.</summary>
    private static (string Kind, string Text) Explain(RaftRpc message) => message switch
    {
        AppendEntries { Entries: [] } m => ("heartbeat", $"I still lead. Entries up to {m.LeaderCommit} are committed."),
        AppendEntries m => ("entries", $"Append {Entries(m)} if your entry {m.PreviousIndex} is from term {m.PreviousTerm}."),
        AppendAccepted m => ("yes", $"My log matches yours up to entry {m.MatchIndex}."),
        AppendRejected { ConflictTerm: { } term } m => ("no", $"No: my entry {m.RejectedIndex} is from term {term}."),
        AppendRejected m => ("no", $"No: I have no entry {m.RejectedIndex}."),
        AppendOutdated m => ("no", $"No: your term is over. I am in term {m.Term}."),
        RequestPreVote m => ("vote", $"Would you vote for me? My last entry is {m.LastLogIndex}, from term {m.LastLogTerm}."),
        PreVoteGranted => ("yes", "I would vote for you."),
        PreVoteDenied m => ("no", $"No: {Why(m.Reason)}."),
        RequestVote m => ("vote", $"Vote for me. My last entry is {m.LastLogIndex}, from term {m.LastLogTerm}."),
        VoteGranted m => ("yes", $"You have my vote in term {m.Term}."),
        VoteDenied m => ("no", $"No: {Why(m.Reason)}."),
        TimeoutNow => ("vote", "Take over: start an election now."),
        InstallSnapshot m => ("entries", $"Here is a part of my snapshot up to entry {m.Last.Index}."),
        SnapshotReceived m => ("yes", $"I have {m.Offset} bytes of the snapshot."),
        RequestReadIndex => ("other", "Which entry must I have applied before I answer a read?"),
        ReadIndexGranted m => ("yes", $"Answer the read when you have applied entry {m.Index}."),
        LeaseReceipt m when m.Received == LogIndex.Limit => ("yes", "I give up my read lease."),
        LeaseReceipt m => ("yes", $"My reads heed your entries up to {m.Received}."),
        RevokeLease => ("other", "Give up your read lease."),
        JournalForgot => ("no", "Your journal has lost something that you promised."),
        RpcRefused m => ("no", m.Reason),
        _ => ("other", ""),
    };

    private static string Entries(AppendEntries append) => append.Entries is [var only]
        ? $"entry {only.Index}"
        : $"entries {append.Entries[0].Index} to {append.Entries[^1].Index}";

    private static string Why(VoteDenial denial) => denial switch
    {
        VoteDenial.StaleTerm => "I know a newer term",
        VoteDenial.AlreadyVoted => "I have already voted in this term",
        VoteDenial.LogNotUpToDate => "my log is more up to date than yours",
        VoteDenial.LeaderIsKnown => "I heard from a leader a moment ago",
        _ => "I lost my journal and may not vote yet",
    };
}
