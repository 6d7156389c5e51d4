using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Search;

namespace Raft.Simulation.Shelving;

internal enum Chore
{
    Add,
    Insert,
    Remove,
    Change,
    Clear,
    Delete,
    Refuse,
}

internal sealed record Work(Chore Chore, int Number) : ICommand;

/// <summary>Works twice on the neighbour and once on this shelf, in one transaction.</summary>
internal sealed record WorkOnBoth(Work Own, Work Other, string Neighbour) : ICommand;

/// <summary>Adds up the boxes so slowly that commands come in between.</summary>
internal sealed record Weigh : IQuery<int>;

internal sealed class Box
{
    public int Weight { get; set; }
}

/// <summary>What both builds store.</summary>
internal abstract class ShelfState
{
    /// <summary>The number of the last command.</summary>
    public int Number { get; set; }

    /// <summary>Follows from the boxes and their order, so that a wrong row shows.</summary>
    public int Checksum { get; set; }

    [Indexed]
    public int Level => Number % 5;

    public static int ChecksumOf(IEnumerable<int> weights) =>
        weights.Aggregate(0, (sum, one) => ((31 * sum) + one + 1) % 999_983);

    public abstract IList<Box> GetBoxes();

    public int SumUp() => ChecksumOf(GetBoxes().Select(box => box.Weight));
}

/// <summary>The state of the build with an ordinary list.</summary>
internal sealed class PlainShelfState : ShelfState
{
    public List<Box> Boxes { get; } = [];

    [Indexed]
    public int Load => Boxes.Count;

    public override IList<Box> GetBoxes() => Boxes;
}

/// <summary>The state of the build that has changed the list and one index, and added another.</summary>
internal sealed class RowShelfState : ShelfState
{
    public StoredList<Box> Boxes { get; } = [];

    [Indexed]
    public int Load => Boxes.Sum(box => box.Weight);

    [Indexed]
    public IEnumerable<int> Weights => Boxes.Select(box => box.Weight);

    public override IList<Box> GetBoxes() => Boxes;
}

internal sealed class Shelf<TState> : ReplicatedActor<TState>
    where TState : ShelfState
{
    public void Handle(Work work, ActorContext context)
    {
        Require(State.SumUp());
        var (boxes, box) = (State.GetBoxes(), new Box { Weight = work.Number % 7 });
        var at = work.Number % Math.Max(1, boxes.Count);
        switch (work.Chore)
        {
            case Chore.Insert: boxes.Insert(at, box); break;
            case Chore.Remove when boxes.Count > 0: boxes.RemoveAt(at); break;
            case Chore.Change when boxes.Count > 0: boxes[at].Weight++; break;
            case Chore.Clear: boxes.Clear(); break;
            case Chore.Delete: context.Delete(); return;
            default: boxes.Add(box); break;
        }

        (State.Number, State.Checksum) = (work.Number, State.SumUp());
        if (work.Chore == Chore.Refuse) throw new ActorRefusedException("The box does not fit.");
    }

    [Transaction]
    public async Task Handle(WorkOnBoth both, ActorContext context)
    {
        var neighbour = context.Get<Shelf<TState>>(both.Neighbour);
        await neighbour.TellAsync(both.Other).ConfigureAwait(true);
        await neighbour.TellAsync(both.Other with { Chore = Chore.Insert }).ConfigureAwait(true);
        Handle(both.Own, context);
    }

    public async Task<int> Handle(Weigh _)
    {
        for (var pause = 0; pause < 8; pause++) await Task.Yield();
        return Require(State.SumUp());
    }

    private int Require(int sum) =>
        sum == State.Checksum ? sum : throw new InvalidOperationException("The boxes are not those of the state.");
}
