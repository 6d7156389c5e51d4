using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>The changes that a state machine publishes while it applies a command.</summary>
internal sealed class PublishedChanges
{
    private readonly List<(string Topic, ReadOnlyMemory<byte>? Value)> _changes = [];

    public void Add(string topic, ReadOnlyMemory<byte>? value) => _changes.Add((topic, value));

    /// <summary>Writes the changes of the command at an index to the newest block, and to new ones if it is full.</summary>
    /// <returns>The newest block.</returns>
    public ChangeBlock WriteTo(ChangeBlock block, LogIndex index, int maxBlockBytes)
    {
        for (var i = 0; i < _changes.Count; i++)
        {
            var (topic, value) = _changes[i];
            var (position, isLast) = (new ChangePosition(index, i + 1), i + 1 == _changes.Count);
            if (!block.TryAdd(position, isLast, topic, value))
                block = block.Continue(position, isLast, topic, value, maxBlockBytes);
        }

        return block;
    }

    public void Clear()
    {
        if (_changes.Count > 0) _changes.Clear();
    }

    public IReadOnlyList<Change> ToList(LogIndex index) =>
    [
        .. _changes.Select((change, i) =>
            new Change(new ChangePosition(index, i + 1), change.Topic, change.Value, isLast: i + 1 == _changes.Count)),
    ];
}
