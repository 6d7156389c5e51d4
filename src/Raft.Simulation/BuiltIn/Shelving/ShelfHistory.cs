namespace Raft.Simulation.Shelving;

/// <summary>The committed states of each shelf, by which searches and the copy are judged.</summary>
internal sealed class ShelfHistory
{
    public static readonly string[] Names = [.. Enumerable.Range(0, 20).Select(number => $"s{number / 2}{"ab"[number % 2]}")];

    /// <summary>Null stands for a shelf that does not exist.</summary>
    private readonly Dictionary<string, List<ShelfMark?>> _states =
        Names.ToDictionary(name => name, _ => (List<ShelfMark?>)[null]);

    public IEnumerable<(string Name, ShelfMark Mark)> Newest =>
        Names.Where(name => _states[name][^1] is not null).Select(name => (name, _states[name][^1]!.Value));

    public void OnCommitted(string name, ShelfMark? mark)
    {
        if (_states[name][^1] != mark) _states[name].Add(mark);
    }

    public bool IsInOrder(string name, ShelfMark earlier, ShelfMark later) =>
        _states[name].IndexOf(earlier) <= _states[name].LastIndexOf(later);

    /// <summary>Returns a function for the states that a shelf has had from now on.</summary>
    public Func<string, ShelfMark?[]> FromNowOn()
    {
        var known = Names.ToDictionary(name => name, name => _states[name].Count - 1);
        return name => [.. _states[name].Skip(known[name])];
    }
}
