using System.Collections.Concurrent;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Lets the archiver's messages through only to processes whose status shows backups. An earlier release closes the connection at
/// a message that it does not know, and Raft's messages share that connection. Thread-safe.
/// </summary>
/// <param name="self">This process.</param>
/// <param name="first">The group whose nodes report on the backups.</param>
internal sealed class ArchivingNodes(NodeId self, IArchivedGroup first)
{
    private readonly ConcurrentDictionary<NodeId, bool> _ready = new();

    public IArchivedGroup First => Guard(first);

    public IReadOnlyList<NodeId> Unready => [.. first.Nodes.Where(node => !_ready.GetValueOrDefault(node, true))];

    public IArchivedGroup Guard(IArchivedGroup group) => new Guarded(group, this);

    private async Task RequireAsync(NodeId node, TimeSpan timeout, CancellationToken stop)
    {
        if (node == self || _ready.GetValueOrDefault(node)) return;
        var status = await first.AskAsync<NodeStatus>(node, GetStatus.Instance, timeout, stop).ConfigureAwait(false);
        _ready[node] = status.Backup is not null;
        if (status.Backup is null) throw new NoAnswerException($"{node} runs an earlier release, or has no backup address.");
    }

    private sealed class Guarded(IArchivedGroup group, ArchivingNodes nodes) : IArchivedGroup
    {
        public GroupId Id => group.Id;

        public bool MayBeEmpty => group.MayBeEmpty;

        public IEnumerable<NodeId> Nodes => group.Nodes;

        public async Task<T> AskAsync<T>(NodeId node, object message, TimeSpan timeout, CancellationToken stop)
            where T : class
        {
            await nodes.RequireAsync(node, timeout, stop).ConfigureAwait(false);
            try
            {
                var answer = await group.AskAsync<T>(node, message, timeout, stop).ConfigureAwait(false);
                if (answer is CommitPosition { IsArchived: false }) nodes._ready[node] = false;
                return answer;
            }
            catch (NoAnswerException)
            {
                // It may come back with the earlier release.
                nodes._ready.TryRemove(node, out _);
                throw;
            }
        }
    }
}
