namespace Raft.ReplicatedActors.Protocol;

/// <summary>Positions of events in messages.</summary>
internal static class EventMarks
{
    public static EventMark ToMark(this EventPosition position) => new() { Number = position.Number, Tag = position.Tag };

    public static EventPosition ToPosition(this EventMark mark) => new(mark.Number, mark.Tag);
}
