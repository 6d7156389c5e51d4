using System.Globalization;
using Akka.Persistence.Query;

namespace Raft.Actors.Persistence.Query;

/// <summary>
/// The offset of a journal with several groups: one position for each. A journal with one group has offsets of the type
/// <see cref="Sequence"/>. Store either kind by <see cref="ToString"/>, and read it by <see cref="Parse"/>.
/// </summary>
public sealed class RaftOffset : Offset, IEquatable<RaftOffset>
{
    private RaftOffset(long[] positions) => Positions = positions;

    internal long[] Positions { get; }

    /// <summary>Reads the text of an offset of <see cref="RaftReadJournal"/>, or of <see cref="NoOffset"/>.</summary>
    /// <param name="text">Numbers with dots between them, such as <c>17</c> or <c>17.4.9</c>.</param>
    /// <exception cref="FormatException">The text is not an offset.</exception>
    public static Offset Parse(string text)
    {
        long[] positions = [.. text.Split('.').Select(part =>
            long.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var position)
                ? position
                : throw new FormatException("An offset consists of numbers with dots between them."))];
        return positions is [0] ? NoOffset() : Of(positions);
    }

    /// <summary>Compares two offsets of one query. Those of different queries have no meaningful order.</summary>
    /// <param name="other">Another offset of the query.</param>
    public override int CompareTo(Offset? other) => other is RaftOffset offset
        ? Positions.AsSpan().SequenceCompareTo(offset.Positions)
        : throw new InvalidOperationException($"A RaftOffset can't be compared with {other?.GetType().Name ?? "null"}.");

    /// <inheritdoc/>
    public bool Equals(RaftOffset? other) => other is not null && CompareTo(other) == 0;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RaftOffset);

    /// <inheritdoc/>
    public override int GetHashCode() => Positions.Sum().GetHashCode();

    /// <summary>Returns the text that <see cref="Parse"/> reads.</summary>
    public override string ToString() => string.Join('.', Positions);

    internal static Offset Of(long[] positions) => positions is [var only] ? Sequence(only) : new RaftOffset([.. positions]);
}
