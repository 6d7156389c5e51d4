using System.Globalization;
using System.IO.Hashing;
using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>
/// Names a command for operators, as <c>1234-9f3a61c2</c>. An index alone would also name a command of another group, or of a
/// later cluster with the same settings.
/// </summary>
/// <param name="Index">The command's log index.</param>
/// <param name="Checksum">A hash of its group, its log time and its bytes.</param>
internal readonly record struct CommandId(LogIndex Index, uint Checksum)
{
    /// <summary>The most commands that a list may name, and that a node remembers as skipped.</summary>
    public const int MaxListed = 100;

    private const int ChecksumDigits = 8;

    /// <summary>Returns what stands for a group in <see cref="Of"/>.</summary>
    public static long SeedOf(GroupId group) => (long)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(group.Value));

    public static CommandId Of(LogEntry entry, long seed) =>
        new(entry.Index, (uint)XxHash3.HashToUInt64(entry.Command.Span, seed ^ entry.Time.Ticks));

    /// <summary>Reads ids that are separated by commas or spaces.</summary>
    /// <exception cref="FormatException">One is invalid, or there are too many.</exception>
    public static CommandId[] ParseList(string text)
    {
        var ids = text.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        return ids.Length <= MaxListed
            ? [.. ids.Select(Parse)]
            : throw new FormatException($"It names {ids.Length} commands; at most {MaxListed} are allowed.");
    }

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Index.Value}-{Checksum:x8}");

    private static CommandId Parse(string text) =>
        text.Split('-') is [var first, { Length: ChecksumDigits } second]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var index) && index > 0
        && uint.TryParse(second, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var checksum)
            ? new CommandId(new LogIndex(index), checksum)
            : throw new FormatException(
                $"'{text}' is not a command's id, such as 1234-9f3a61c2. Copy it from the message of the node that failed.");
}
