using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Host.Hosting;

/// <summary>
/// The voters of the cluster, in a folder that replicas share. Replicas prefer the folders of voters, so that those that run are
/// a majority, whichever were stopped before and in whatever order they start.
/// </summary>
/// <param name="root">The shared folder.</param>
internal sealed class VotersFile(string root)
{
    private readonly string _path = Path.Combine(root, "voters");
    private string _seen = "";
    private LogIndex _seenAt;

    /// <summary>Returns the voters that a leader recorded last; none if there is no such record.</summary>
    public IReadOnlySet<string> Read()
    {
        // The record is only an aid, so the replica can start without it.
        return BestEffort.OnDisk(Voters, otherwise: []);
    }

    /// <summary>
    /// Returns why a blank replica must not bootstrap a cluster; null if it may. Members that are paused or cut off can't tell
    /// it. A voter's name is no exception: that replica has lost its journal, and the others may still have theirs.
    /// </summary>
    public string? WhyNoBootstrap()
    {
        try
        {
            return Voters() is { Count: > 0 } voters
                ? $"{_path} records a cluster of {string.Join(", ", voters.Order(StringComparer.Ordinal))}, so it waits for "
                    + "those nodes. Delete that file only if their data is gone for good"
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{_path} may record a cluster, but can't be read: {e.Message.TrimEnd('.')}";
        }
    }

    /// <summary>
    /// Records the voters, once they decide alone and the entry that says so is committed. Before that, the former ones count.
    /// </summary>
    /// <param name="leader">The status of the leader.</param>
    /// <exception cref="IOException">The file can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The file can't be written.</exception>
    public void Update(NodeStatus leader)
    {
        if (leader.Members.Any(member => member.Phase != MemberPhase.Stable)) return;
        var voters = string.Join(' ', leader.Members.Select(member => member.NodeId.Value)) + "\n";
        if (voters != _seen) (_seen, _seenAt) = (voters, leader.LastLogIndex);
        if (leader.CommitIndex >= _seenAt && Content() != voters) FileSync.Replace(_path, voters);
    }

    private HashSet<string> Voters() => [.. Content().Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)];

    private string Content() => Path.Exists(_path) ? File.ReadAllText(_path) : "";
}
