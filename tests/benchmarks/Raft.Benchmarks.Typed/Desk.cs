using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>An actor with all that can grow: a text, a list, a dictionary and events.</summary>
internal interface IDesk : IActor
{
    Task SetStage(int stage);

    Task Grow(int length);

    /// <summary>Adds the lines with a range of numbers to the dictionary, or else to the list.</summary>
    Task Fill(int first, int count, bool hasKeys);

    Task Announce(int count, int length);

    /// <summary>Takes a large argument, and stores nothing of it.</summary>
    Task Take(string text);

    [ReadOnly]
    Task<string> Read(int length);

    [ReadOnly]
    Task<int> CountEven();

    [ReadOnly]
    Task<Line[]> Newest(bool byKeys);
}

internal sealed record Announcement(string Text);

/// <summary>An element that a handler can change, unlike a <see cref="Line"/>.</summary>
internal sealed class Remark
{
    public required Line Line { get; set; }
}

internal sealed class DeskState
{
    [Indexed] public int Stage { get; set; }

    public string Text { get; set; } = "";

    public StoredList<Remark> Remarks { get; } = new();

    public StoredDictionary<int, Line> ByNumber { get; } = new();
}

internal sealed class Desk : ReplicatedActor<DeskState>, IDesk
{
    public const int Page = 20;

    public async Task SetStage(int stage) => State.Stage = stage;

    public async Task Grow(int length) => State.Text = new string('x', length);

    public async Task Fill(int first, int count, bool hasKeys)
    {
        foreach (var line in Enumerable.Range(first, count).Select(Line.Of))
        {
            if (hasKeys) State.ByNumber[line.Number] = line;
            else State.Remarks.Add(new Remark { Line = line });
        }
    }

    public async Task Announce(int count, int length)
    {
        for (var i = 0; i < count; i++) Context.Publish(new Announcement(new string('x', length)));
    }

    public async Task Take(string text) => State.Stage++;

    public async Task<string> Read(int length) => State.Text[..length];

    public async Task<int> CountEven() => State.Remarks.Count(remark => remark.Line.Number % 2 == 0);

    public async Task<Line[]> Newest(bool byKeys) => byKeys
        ? [.. State.ByNumber.Reverse().Take(Page).Select(entry => entry.Value)]
        : [.. State.Remarks.Reverse().Take(Page).Select(remark => remark.Line)];
}
