using System.Runtime.InteropServices;

namespace Raft.Actors.Watching;

/// <summary>A change in a <see cref="ChangeBlock"/>.</summary>
/// <param name="Position">Its position.</param>
/// <param name="IsLast">Whether its command published no change after it.</param>
/// <param name="TopicBytes">The UTF-16 code units of its topic.</param>
/// <param name="Value">Its value; null if the topic was deleted.</param>
/// <param name="End">The offset of the next change in the block.</param>
internal readonly record struct StoredChange(
    ChangePosition Position, bool IsLast, ReadOnlyMemory<byte> TopicBytes, ReadOnlyMemory<byte>? Value, int End)
{
    public ReadOnlySpan<char> Topic => MemoryMarshal.Cast<byte, char>(TopicBytes.Span);

    public Change ToChange(bool isLast) => new(Position, Topic.ToString(), Value, isLast);
}
