using System.CommandLine;
using System.Globalization;
using Raft.Actors.Membership;

namespace Raft.Host.Commands.Operating;

/// <summary>The options with which <c>raft restore</c> and <c>raft recover</c> begin above known fencing tokens.</summary>
internal sealed class FloorOptions
{
    public Option<long> Index { get; } =
        Create("--index-floor", "The highest revision or fencing token of a lock that was ever used.", HistoryFloor.MaxIndex);

    public Option<long> Term { get; } = Create("--term-floor", "The highest term that was ever used.", HistoryFloor.MaxTerm);

    public HistoryFloor Of(ParseResult parsed) => new(parsed.GetValue(Index), parsed.GetValue(Term));

    private static Option<long> Create(string name, string description, long max) => new(name)
    {
        Description = $"{description} The new cluster begins above it. Needed only if a clock is or was wrong.",
        HelpName = "NUMBER",
        CustomParser = result =>
        {
            if (!long.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var n) || n > max)
                result.AddError($"{name} must be a whole number from 0 to {max}.");
            return n;
        },
    };
}
