using Raft.Actors.Protocol;
using Raft.Actors.State;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Scenarios;

/// <summary>Elections (Raft §5.2).</summary>
public sealed partial class SimulatedCluster
{
    /// <summary>
    /// Fires the election timers of these nodes, all at once (Raft §5.2). A node that is named twice gets two timeouts in its
    /// mailbox. With pre-vote and without <see cref="ScenarioOptions.HasElectionTimers"/>, the shortest election timeout passes
    /// first, so that voters which don't hear their leader have given it up.
    /// </summary>
    /// <param name="nodes">The nodes, such as <c>n1</c>.</param>
    public void Campaign(string nodes)
    {
        using var turn = TakeTurn();
        if (_electionTimers.AreHeld) PassElectionTimeout();
        TellNodes(nodes, ElectionTimeout.Instance);
    }

    /// <summary>
    /// Lets the node <see cref="Campaign"/> until it leads. It may lose at first, because others may know a newer term. With
    /// pre-vote it can't replace a leader that a majority still hears: cut that one off, or use <see cref="Transfer"/>.
    /// </summary>
    /// <param name="node">The node, such as <c>n1</c>.</param>
    /// <exception cref="ScenarioException">The node is not elected. The message has the reason of each voter.</exception>
    public void Elect(string node)
    {
        using var turn = TakeTurn();
        var candidate = Node(node);
        if (_electionTimers.AreHeld) PassElectionTimeout();
        var reasons = TryElect(candidate);
        if (reasons is not null && !_electionTimers.AreHeld) reasons = TryElectAfterTimeout(candidate);
        if (reasons is not null) throw Failed($"{node} is expected to be elected", reasons);
    }

    /// <summary>Waits until one of these nodes leads, for scenarios with election timers.</summary>
    /// <param name="within">The maximum time to wait.</param>
    /// <param name="among">The nodes; null for all.</param>
    /// <returns>The name of the leader.</returns>
    /// <exception cref="ScenarioException">None of them leads by then.</exception>
    public string AwaitLeader(TimeSpan within, string? among = null)
    {
        using var turn = TakeTurn();
        var nodes = among is null ? Group.Nodes : Nodes(among);
        SimulatedNode? Leader() => nodes.FirstOrDefault(n => n.View.State is { IsRunning: true, Role: RaftRole.Leader });
        if (!RunUntil(within, () => Leader() is not null))
            throw Failed(
                $"one of {string.Join(", ", nodes)} is expected to lead within {within.TotalSeconds} s",
                _electionTimers.AreHeld ? "none does, and none campaigns by itself without HasElectionTimers" : "none does");
        var name = Leader()!.Name;
        Settle();
        return name;
    }

    /// <summary>A voter with pre-vote keeps a leader for this long, and a node that has started waits as long for one.</summary>
    private TimeSpan Stickiness => Group.Nodes.Max(n => n.Settings.IsPreVoteOn ? n.Settings.ElectionTimeoutMin : TimeSpan.Zero);

    private void PassElectionTimeout()
    {
        if (Stickiness > TimeSpan.Zero) Run(Stickiness);
    }

    /// <summary>The timers of the other nodes would fire while the candidate waits, so they wait too.</summary>
    private string? TryElectAfterTimeout(SimulatedNode candidate)
    {
        _electionTimers.AreHeld = true;
        foreach (var node in Group.Nodes) node.View.HeldBackAt = Now + Stickiness;
        PassElectionTimeout();
        var reasons = TryElect(candidate);
        _electionTimers.Release();
        Settle();
        return reasons;
    }

    /// <returns>Why the node is not elected, as clauses; null if it is.</returns>
    private string? TryElect(SimulatedNode candidate)
    {
        var began = Now;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            began = Now;
            TellNodes(candidate.Name, ElectionTimeout.Instance);
            if (candidate.View.State.Role == RaftRole.Leader) return null;
        }

        RaftRpc? Last(SimulatedNode from, SimulatedNode to) => _network.Sent<RaftRpc>(
            p => p.SentAt >= began && p.From.Machine == from && p.To.Machine == to && IsOfElection(p.Message)) is [.., var last]
            ? last
            : null;
        var voters = Group.Nodes.Where(voter => Last(candidate, voter) is not null).ToArray();
        return voters.Length == 0
            ? "it asks nobody for a vote: it must be a voter, have its data, and be able to write"
            : string.Join("; ", voters.Select(voter => $"{voter} {Stance(voter, candidate, Last(voter, candidate))}"));
    }

    private static bool IsOfElection(object message) =>
        message is RequestPreVote or PreVoteGranted or PreVoteDenied or RequestVote or VoteGranted or VoteDenied or RpcRefused;

    private string Stance(SimulatedNode voter, SimulatedNode candidate, RaftRpc? answer) => answer switch
    {
        _ when Group.Network[candidate, voter].Cuts + Group.Network[voter, candidate].Cuts > 0 => $"is cut off from {candidate}",
        VoteDenied denied => Denial(voter, candidate, denied.Reason),
        PreVoteDenied denied => Denial(voter, candidate, denied.Reason),
        RpcRefused refused => $"refuses to listen ({refused.Reason})",
        VoteGranted => "grants its vote",
        PreVoteGranted => "would grant its vote",
        _ when voter.View.IsPlayed => "is played by an actor that has not answered",
        _ when !voter.View.State.IsRunning => "is down",
        _ => "does not answer, because it is paused, its disk is held, or the request is held or dropped",
    };

    private static string Denial(SimulatedNode voter, SimulatedNode candidate, VoteDenial reason) => reason switch
    {
        VoteDenial.LogNotUpToDate => $"denies, because the log of {candidate} is behind its own",
        VoteDenial.LeaderIsKnown when voter.View.State.Role == RaftRole.Leader => "still leads, and so denies (pre-vote)",
        VoteDenial.LeaderIsKnown => "still hears a leader, and so denies (pre-vote)",
        VoteDenial.AlreadyVoted => "has voted for another node",
        VoteDenial.StaleTerm => "is in a newer term",
        _ => "has lost its journal, and can't vote until it is readmitted",
    };
}
