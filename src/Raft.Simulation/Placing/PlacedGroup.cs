using System.Buffers;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.StateMachines;
using Raft.Simulation.Catalog;

namespace Raft.Simulation.Placing;

/// <summary>A placed group that numbers its commands, and the checks of what its replicas do wherever they are.</summary>
internal sealed class PlacedGroup
{
    private readonly PlacedGroups _all;
    private readonly List<LogEntry> _changes = [];
    private readonly List<long> _applied = [];
    private readonly HashSet<long> _once = [];
    private LogIndex _changedAt;

    public PlacedGroup(CreatedGroup nodes, PlacedGroups all)
    {
        (Nodes, _all) = (nodes, all);
        nodes.OnStored = e =>
        {
            if (e is EntriesAppended appended) _changes.AddRange(appended.Entries.Where(IsNewChange));
        };
    }

    public CreatedGroup Nodes { get; }

    public string Name => Nodes.Entry.Name;

    /// <summary>The newest members that a node has known to be committed; null until there are some.</summary>
    public ClusterConfiguration? Members { get; private set; }

    /// <summary>The highest number that a caller has got.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>The number of commands that were applied.</summary>
    public long Count => _applied.Count;

    /// <summary>Whether a majority that remembers everything is left if a node loses its journal now.</summary>
    public bool MayLoseDisk(CreatedNode victim) => victim.Disk is { Rows: 0, IsIdle: true }
        || (Members?.Voters.Count >= PlacedGroups.Replicas && Nodes.Nodes.All(node => node == victim || !node.HasLostData));

    public IStateMachine NewStateMachine() => new Counter(this);

    /// <summary>A node has made a step.</summary>
    /// <returns>The change of the members that it is the first to commit; null for none.</returns>
    public ClusterConfiguration? Observe(CreatedNode observed)
    {
        if (observed.Member is not { CommitIndex.Value: > 0 } node) return null;
        if (Members is null && !node.Members.IsChanged) Members = node.Members;
        var change =
            _changes.Where(e => e.Index <= node.CommitIndex && node.Entries.Contains(e.Index, e.Term)).MinBy(e => e.Index);
        if (change is null) return null;
        var (before, after) = (Members, MembersCodec.Decode(change.Command)!);
        (Members, _changedAt) = (after, change.Index);
        _changes.RemoveAll(entry => entry.Index <= _changedAt);
        _all.Tolerance.Require(
            after.Voters.Count >= Math.Min(PlacedGroups.Replicas, before?.Voters.Count ?? 0),
            $"group {Name} had the members {before}",
            $"entry {change.Index} leaves it with {after}");
        return after;
    }

    /// <summary>A process begins to delete its journal.</summary>
    public void OnDeleting(NodeId node) => _all.Released.Require(
        Members?.IsVoter(node) == false, $"group {Name} has the members {Members}", $"{node} deletes its journal");

    /// <summary>A caller has got the number of its command.</summary>
    public void OnAcknowledged(long command, long number)
    {
        Acknowledged = Math.Max(Acknowledged, number);
        _all.Linearizable.Require(
            number <= Count && _applied[(int)number - 1] == command,
            $"command {command} of group {Name} got the number {number}",
            "that is not the number with which it was applied");
    }

    private bool IsNewChange(LogEntry entry) => entry.Kind == EntryKind.Configuration && entry.Index > _changedAt;

    private void OnApplied(long command, long number)
    {
        var isNew = number == Count + 1 && _once.Add(command);
        if (isNew) _applied.Add(command);
        _all.Linearizable.Require(
            number <= Count && _applied[(int)number - 1] == command,
            $"group {Name} has applied {Count} commands",
            $"a node applies command {command} as number {number}");
    }

    private sealed class Counter(PlacedGroup group) : IStateMachine
    {
        private long _count;

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            group.OnApplied(BitConverter.ToInt64(command.Span), ++_count);
            return Query(default);
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(_count);

        public void TakeSnapshot(IBufferWriter<byte> snapshot) => snapshot.Write(Query(default).Span);

        public void Restore(ReadOnlySequence<byte> snapshot) => _count = BitConverter.ToInt64(snapshot.ToArray());
    }
}
