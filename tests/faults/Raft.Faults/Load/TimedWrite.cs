namespace Raft.Faults.Load;

/// <summary>A write and its times, measured from the start of the round.</summary>
/// <param name="Node">The node that it was sent to.</param>
/// <param name="Begun">When it began.</param>
/// <param name="Ended">When it ended.</param>
/// <param name="Fate">What the client knows about it.</param>
internal readonly record struct TimedWrite(int Node, TimeSpan Begun, TimeSpan Ended, Fate Fate);
