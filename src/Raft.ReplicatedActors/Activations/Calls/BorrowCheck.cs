namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Judges the answers that a run has borrowed by their order, once all its commands are known. The values that an earlier command
/// shares with the new ones show whether parallel branches have taken each other's places.
/// </summary>
internal static class BorrowCheck
{
    /// <summary>Whether a command was lost or doubled, or the handler has got an answer or a value of another branch.</summary>
    /// <param name="methods">The run's commands, by receiver and method.</param>
    /// <param name="hasDrawn">Whether the run has drawn ids or random numbers, which its branches get by order.</param>
    public static bool FindsMixUp(IReadOnlyList<IReadOnlyList<MatchedCommand>> methods, bool hasDrawn)
    {
        var earlierValues = new Dictionary<MatchedCommand, IEnumerable<uint>>();
        foreach (var commands in methods)
        {
            foreach (var borrower in commands.Where(command => command.Borrowed is not null))
            {
                var earlier = borrower.Borrowed!.Mark;
                var heir = commands.MaxBy(one => (one.SharedWith(earlier), !earlierValues.ContainsKey(one), one == borrower))!;
                if (heir.Borrowed is null || !heir.HasSeen(borrower.Borrowed) || !earlierValues.TryAdd(heir, earlier.Values))
                    return true;
            }
        }

        // Other values, such as prices, may turn up in another command by chance.
        var left = earlierValues.SelectMany(pair => pair.Value.Except(pair.Key.Mark.Values))
            .Where(value => hasDrawn || Arguments.IsId(value)).ToHashSet();
        return methods.SelectMany(commands => commands)
            .Any(command => command.Mark.Values.Except(earlierValues.GetValueOrDefault(command) ?? []).Any(left.Contains));
    }
}
