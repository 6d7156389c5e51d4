using System.IO.Hashing;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Writing;

/// <summary>What all groups had committed at one instant.</summary>
/// <param name="Groups">The groups, the first one first.</param>
/// <param name="Began">A time of the monotonic clock before that instant.</param>
/// <param name="Date">A date after it.</param>
internal sealed record ServiceCut(IReadOnlyList<GroupCut> Groups, TimeSpan Began, DateTimeOffset Date)
{
    public bool HasEntriesOf(ServiceCut other) =>
        Groups.Select(one => (one.Id, one.Last)).SequenceEqual(other.Groups.Select(one => (one.Id, one.Last)));
}

/// <summary>A group, and the answer of its leader.</summary>
internal sealed record GroupCut(IArchivedGroup Group, CommitPosition Leader)
{
    /// <summary>The number of entries whose contents tell two logs apart.</summary>
    public const int TailLength = 4;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    public string Id => Group.Id.Value;

    public LogPoint Last => Leader.Last!.Value;

    public static ulong HashOf(LogEntry entry) => XxHash3.HashToUInt64(entry.Command.Span);

    public ArchivedGroup Identity() => new()
    {
        Id = Id,
        Cluster = Leader.Cluster.Value,
        Voters = { Leader.Voters.Select(RaftCodec.ToProto) },
    };

    /// <summary>Returns the hashes of an entry and of those before it, as far as a voter has them.</summary>
    public async Task<List<ulong>> ReadTailAsync(long last, CancellationToken stop)
    {
        List<ulong> tail = [];
        for (var index = last; index > 0 && tail.Count < TailLength; index--)
        {
            if ((await ReadAsync(index - 1, index, stop).ConfigureAwait(false)).Entries is not [var entry]) break;
            tail.Add(HashOf(entry));
        }

        return tail;
    }

    /// <summary>Reads committed entries from the leader, or from another voter if the leader has dropped them.</summary>
    /// <exception cref="Groups.RaftGroupException">The leader does not answer.</exception>
    public async Task<CommittedEntries> ReadAsync(long after, long to, CancellationToken stop)
    {
        var read = new ReadCommitted(new LogIndex(after), new LogIndex(to)) { Cluster = Leader.Cluster };
        var answer = await Group.AskAsync<CommittedEntries>(Leader.NodeId, read, ReadTimeout, stop).ConfigureAwait(false);
        foreach (var voter in Leader.Voters.Where(voter => answer.Previous is null && voter.Node != Leader.NodeId))
            answer = await Group.TryAskAsync<CommittedEntries>(voter.Node, read, stop).ConfigureAwait(false) ?? answer;
        return answer;
    }
}
