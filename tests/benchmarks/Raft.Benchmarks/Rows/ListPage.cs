using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Rows;

/// <summary>One caller reads a page: the newest of a list or a dictionary, or actors with one of two indexed values.</summary>
internal sealed class ListPage(IActorClient actors, RowsKind kind, int size) : Workload
{
    private const int FilledAtOnce = 1000, Stages = 5, Fillers = 256;

    private IDesk One => actors.Get<IDesk>("desk");

    public override async Task FillAsync()
    {
        if (kind == RowsKind.TwoValues)
            await ForEachAsync(Fillers, size, number => actors.Get<IDesk>($"{number}").SetStage(1 + (number % Stages)));
        for (var first = 0; kind != RowsKind.TwoValues && first < size; first += FilledAtOnce)
            await One.Fill(first, Math.Min(FilledAtOnce, size - first), hasKeys: kind == RowsKind.NewestByKey);
    }

    public override Task<LoadResult> ReadAsync(TimeSpan time) =>
        RepeatAsync(callers: 1, time, kind == RowsKind.TwoValues ? SearchAsync : ReadNewestAsync);

    public override Task CheckAsync(int writes) => kind == RowsKind.TwoValues ? SearchAsync() : ReadNewestAsync();

    private async Task SearchAsync()
    {
        var page = await actors.States<IDesk, DeskState>().By(desk => desk.Stage).In(2, 4).PageAsync(Desk.Page);
        Require(page.Items.Count(item => item.State.Stage == 2) == Desk.Page, "The page is wrong.");
    }

    private async Task ReadNewestAsync()
    {
        var lines = await One.Newest(byKeys: kind == RowsKind.NewestByKey);
        Require(lines.Length == Desk.Page && lines[0].Number == size - 1, "The newest elements are wrong.");
    }
}
