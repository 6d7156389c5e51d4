using System.Net.ServerSentEvents;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Watching;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Encodes a change once for all watchers that are near it, or that are still writing it. Thread-safe.</summary>
internal sealed class ChangeFrames
{
    private const int Remembered = 1024;

    private readonly Lock _lock = new();
    private readonly (ChangePosition Position, bool IsLast, WeakReference<Lazy<EventFrame>>? Frame)[] _recent =
        new (ChangePosition, bool, WeakReference<Lazy<EventFrame>>?)[Remembered];

    /// <returns>The frame, which is shared for as long as somebody has this.</returns>
    public Lazy<EventFrame> Of(Change change)
    {
        lock (_lock)
        {
            ref var place = ref _recent[(uint)change.Position.GetHashCode() % Remembered];
            if (place.Position == change.Position && place.IsLast == change.IsLast
                && place.Frame?.TryGetTarget(out var known) == true)
                return known;
            var frame = new Lazy<EventFrame>(() => Encode(change));
            (place.Position, place.IsLast) = (change.Position, change.IsLast);
            (place.Frame ??= new(frame)).SetTarget(frame);
            return frame;
        }
    }

    private static EventFrame Encode(Change change) => new(
        new SseItem<string>(RaftJson.Text(new ChangeAnswer(change.Topic, change.Value, change.Position.Index.Value)), "change")
        {
            EventId = ChangeIds.Of(change.End),
        });
}
