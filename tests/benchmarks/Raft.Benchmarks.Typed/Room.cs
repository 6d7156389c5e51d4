using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>An actor with one long list.</summary>
internal interface IRoom : IActor
{
    /// <summary>Appends the lines with a range of numbers.</summary>
    Task Fill(int first, int count);

    Task Append(Line line);

    /// <summary>Removes the oldest lines, and returns the number of the remaining ones.</summary>
    Task<int> Forget(int count);

    [ReadOnly]
    Task<Line> Last();

    [ReadOnly]
    Task<Line> At(int index);
}

/// <summary>An element that follows from its number, so that a reader can check it.</summary>
internal sealed record Line(int Number, string Text)
{
    public static Line Of(int number) => new(number, Filler.Of(number));
}

internal sealed class RoomState
{
    public StoredList<Line> Lines { get; } = new();
}

internal sealed class Room : ReplicatedActor<RoomState>, IRoom
{
    public async Task Fill(int first, int count) => State.Lines.AddRange(Enumerable.Range(first, count).Select(Line.Of));

    public async Task Append(Line line) => State.Lines.Add(line);

    public async Task<int> Forget(int count)
    {
        State.Lines.RemoveRange(0, count);
        return State.Lines.Count;
    }

    public async Task<Line> Last() => State.Lines[^1];

    public async Task<Line> At(int index) => State.Lines[index];
}
