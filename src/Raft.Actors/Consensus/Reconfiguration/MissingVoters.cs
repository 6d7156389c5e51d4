using Akka.Event;
using Raft.Actors.Quorums;
using Raft.Actors.Runtime;

namespace Raft.Actors.Reconfiguration;

/// <summary>
/// Names the members without which a node can't get a leader. The transport reports only those that it tries to reach, and the
/// settings may no longer have their addresses.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="reports">What the nodes of the process have said.</param>
internal sealed class MissingVoters(NodeContext node, MissingVoterReports reports)
{
    /// <summary>Nodes that are started together are there by then.</summary>
    private static readonly TimeSpan NoteAfter = TimeSpan.FromSeconds(5);

    /// <summary>Longer than a restart takes.</summary>
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(30);

    private TimeSpan? _since;

    public void OnLeader() => _since = null;

    /// <summary>An election or a pre-election has timed out.</summary>
    public void OnUndecided(VoteTally votes)
    {
        if (votes.Missing is not [_, ..] missing)
        {
            _since = null;
            return;
        }

        var waited = node.Now - (_since ??= node.Now);
        var level = waited < WarnAfter ? LogLevel.InfoLevel : LogLevel.WarningLevel;
        if (waited < NoteAfter || !reports.TryTake(level, node.Now)) return;
        var fresh = node.Settings.Attached.FreshStart?.Advice is { } advice ? $" {advice}" : "";
        node.Logger.Log(
            level,
            cause: null,
            "{Node} waits for {Members}: group {Group} has {Voters} members, and serves nothing until a majority of them runs. "
            + "Start them with their data, and with all members in the settings.{FreshStart}",
            [node.Id, string.Join(" and ", missing), node.Settings.Group, votes.Voters, fresh]);
    }
}

/// <summary>Lets one node speak for all groups of its process, and only now and then. Thread-safe.</summary>
internal sealed class MissingVoterReports
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private readonly Dictionary<LogLevel, TimeSpan> _last = [];

    public bool TryTake(LogLevel level, TimeSpan now)
    {
        lock (_last)
        {
            if (_last.TryGetValue(level, out var last) && now - last < Interval) return false;
            _last[level] = now;
            return true;
        }
    }
}
