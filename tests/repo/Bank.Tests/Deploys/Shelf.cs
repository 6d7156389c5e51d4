using Raft.ReplicatedActors;

namespace Bank.Tests.Deploys;

/// <summary>Adds a word to collections that plain JSON would change. The result shows them afterwards.</summary>
public sealed record Put(string Word) : ICommand<string>;

/// <summary>Puts something where it can't be stored, or hangs.</summary>
public sealed record Misplace(string Where) : ICommand;

public record Thing;

public sealed record Book(string Title) : Thing;

public sealed class ShelfState
{
    private readonly List<string> _hidden = [];

    public SortedDictionary<string, int> Sorted { get; set; } = new(StringComparer.OrdinalIgnoreCase);

    public Dictionary<string, int>? Counts { get; set; }

    public Stack<string> Pile { get; set; } = [];

    public List<Guid> Ids { get; set; } = [];

    public Thing? Thing { get; set; }

    public object? Anything { get; set; }

    public void Hide(string word) => _hidden.Add(word);
}

public sealed class Shelf : ReplicatedActor<ShelfState>
{
    private readonly List<string> _seen = [];

    public string Handle(Put put)
    {
        State.Counts ??= new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        State.Counts[put.Word] = State.Counts.GetValueOrDefault(put.Word) + 1;
        State.Sorted[put.Word] = 0;
        State.Pile.Push(put.Word);
        State.Ids.Add(Guid.NewGuid());
        return $"{string.Concat(State.Sorted.Keys)} {string.Concat(State.Counts.Values)} {string.Concat(State.Pile)}";
    }

    public void Handle(Misplace misplace)
    {
        switch (misplace.Where)
        {
            case "actor": _seen.Add("word"); break;
            case "state": State.Hide("word"); break;
            case "derived": State.Thing = new Book("word"); break;
            case "object": State.Anything = 7; break;
            case "hang": new TaskCompletionSource().Task.Wait(); break;
        }
    }
}
