using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>Turns the conditions that an operator has typed into those of an index, or says why it has none such.</summary>
internal static class OperatorSearch
{
    /// <summary>Requires that each condition applies to the member for which it is meant.</summary>
    /// <exception cref="ArgumentException">One would apply to another member.</exception>
    public static void RequireMembers(StateIndex index, StateSearch search)
    {
        var names = index.PartNames.ToList();
        foreach (var (at, member) in search.Members.Index())
        {
            var (wanted, position) = (names.IndexOf(member), Math.Min(at, search.Is.Count));
            if (wanted < 0)
                throw new ArgumentException($"{index.Title} has no member '{member}': it has {string.Join(", ", names)}.");
            if (wanted > position) throw NeedsOneValue(index, position, wanted, "");
            if (wanted < position)
                throw new ArgumentException($"{member} of {index.Title} has one value already, so it takes no other condition.");
        }
    }

    /// <summary>Lets a day stand for all of its instants, and a copied reference for the name of its actor.</summary>
    /// <exception cref="ArgumentException">The index can't search for a whole day there.</exception>
    public static void Translate(StateIndex index, SearchStates search)
    {
        foreach (var (value, part) in search.Equal.Zip(index.Parts).Where(pair => pair.First.HasText))
            value.Text = part.Meant(value.Text);
        WidenEqualDay(index, search);
        if (index.Parts.ElementAtOrDefault(search.Equal.Count) is not { } next) return;
        if (search.Choices?.All.Any(choice => next.EndOfDay(choice.Values[0].Text) is not null) == true)
            throw new ArgumentException($"A day is a range of {index.Title}, so search for one day, or for several instants.");
        foreach (var bound in search.Bounds.Where(bound => bound.Kind is BoundKind.Above or BoundKind.AtMost))
            bound.Values[0].Text = next.EndOfDay(bound.Values[0].Text) ?? bound.Values[0].Text;
    }

    private static void WidenEqualDay(StateIndex index, SearchStates search)
    {
        var at = search.Equal.Zip(index.Parts).ToList().FindIndex(pair => pair.Second.EndOfDay(pair.First.Text) is not null);
        if (at < 0) return;
        if (at < search.Equal.Count - 1 || search.Bounds.Count > 0 || search.Choices is not null)
        {
            // Without a further member, the groups refuse the surplus condition.
            if (at + 1 == index.Parts.Count) return;
            throw NeedsOneValue(index, at, at + 1, ", and a day is a range");
        }

        var day = search.Equal[at];
        search.Equal.RemoveAt(at);
        search.Bounds.Add(new SearchBound { Kind = BoundKind.AtLeast, Values = { day } });
        search.Bounds.Add(new SearchBound { Kind = BoundKind.AtMost, Values = { day.Clone() } });
    }

    private static ArgumentException NeedsOneValue(StateIndex index, int earlier, int later, string remark) => new(
        $"{index.Title} is ordered by {index.PartNames[earlier]} before {index.PartNames[later]}, so a condition on "
        + $"{index.PartNames[later]} needs exactly one value of {index.PartNames[earlier]}{remark}.");
}
