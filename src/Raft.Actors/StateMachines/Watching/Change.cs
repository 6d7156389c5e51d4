namespace Raft.Actors.Watching;

/// <summary>
/// A change that a state machine published with <see cref="StateMachines.CommandContext.Publish"/>. It is the same on all nodes.
/// Changes of the key-value store have the key as their topic, and the revision of a value is the index in its position.
/// </summary>
public sealed class Change
{
    internal Change(ChangePosition position, string topic, ReadOnlyMemory<byte>? value, bool isLast = true)
    {
        Position = position;
        Topic = topic;
        Value = value;
        IsLast = isLast;
    }

    /// <summary>Its position. A watch after this position continues with the next change.</summary>
    public ChangePosition Position { get; }

    /// <summary>What changed.</summary>
    public string Topic { get; }

    /// <summary>The new value, or a description of the change; null if the topic was deleted. Do not write to it.</summary>
    public ReadOnlyMemory<byte>? Value { get; }

    /// <summary>Whether the watch gets no further change of this command, so that a transaction is complete.</summary>
    public bool IsLast { get; }

    /// <summary>The same as its position, but without a number if the index suffices.</summary>
    internal ChangePosition End => IsLast ? new ChangePosition(Position.Index) : Position;
}
