using Raft.Simulation.Engine;

namespace Raft.Simulation.Travelling;

/// <summary>The input of a trip. A whole plan would exceed the tiny limit for commands that some runs draw.</summary>
/// <param name="Plan">The number of its plan.</param>
/// <param name="Heard">The notes that its earlier runs have received.</param>
internal sealed record Ticket(int Plan, IReadOnlyList<Note> Heard);

/// <summary>What a trip does in one run.</summary>
/// <param name="Number">Its number in the <see cref="Planner"/>.</param>
/// <param name="Stages">One after the other.</param>
/// <param name="Next">What it continues with; null if it ends.</param>
internal sealed record Plan(int Number, IReadOnlyList<Stage> Stages, Plan? Next)
{
    public Ticket Ticket => new(Number, Heard: []);

    public IEnumerable<Leg> Legs() => Stages.SelectMany(stage => stage.Branches).SelectMany(branch => branch);

    /// <summary>Returns this run and the later ones.</summary>
    public IEnumerable<Plan> Runs() => Next is null ? [this] : Next.Runs().Prepend(this);

    public bool HasRefusal() => Legs().Any(leg => leg.IsRefused || leg.Child?.HasRefusal() == true);
}

/// <summary>Branches that run in parallel.</summary>
/// <param name="Branches">The legs of each.</param>
/// <param name="IsHasty">Whether an exception of the first branch ends the stage, while others are under way.</param>
internal sealed record Stage(IReadOnlyList<IReadOnlyList<Leg>> Branches, bool IsHasty);

/// <summary>One thing that a trip does.</summary>
/// <param name="Number">Differs between all legs of a simulation.</param>
/// <param name="Kind">What it does.</param>
/// <param name="IsRefused">Whether its desk or the provider refuses it.</param>
/// <param name="Child">For a child, its plan.</param>
internal sealed record Leg(int Number, LegKind Kind, bool IsRefused = false, Plan? Child = null)
{
    public bool IsCharged() => Kind is LegKind.Charge or >= LegKind.Throws;

    public string ChildId() => $"child{Number}";

    /// <summary>Returns the desks that book it, from the one that the trip calls.</summary>
    public string[] Desks() => Kind switch
    {
        LegKind.Book or LegKind.Ask => [$"{Number % 3}a"],
        LegKind.Relay => [$"agent{Number % 2}a", $"{Number % 3}b"],
        LegKind.Pair => [$"{Number % 3}a", $"{Number % 3}b"],
        _ => [],
    };
}

/// <summary>The last three are charges which the faulty build gets wrong.</summary>
internal enum LegKind { Book, Relay, Pair, Ask, Charge, Delay, Listen, Child, Throws, Escapes, Differs }

/// <summary>A signal. Each sender numbers its notes to a trip from 1.</summary>
internal sealed record Note(bool IsOfDesk, int Number);

/// <summary>Draws plans, and keeps them.</summary>
internal sealed class Planner(SeededRandom random)
{
    private static readonly LegKind[] Kinds =
    [
        LegKind.Book, LegKind.Relay, LegKind.Pair, LegKind.Ask, LegKind.Charge, LegKind.Charge, LegKind.Charge, LegKind.Delay,
        LegKind.Listen, LegKind.Listen, LegKind.Child,
    ];

    private readonly List<Plan> _plans = [];
    private int _legs;

    public Plan this[Ticket ticket] => _plans[ticket.Plan];

    public Plan Next(bool isChild = false) => Add(
        [.. Enumerable.Range(0, random.Next(1, isChild ? 3 : 4)).Select(_ => NextStage(isChild))],
        !isChild && random.Chance(0.3) ? Next() : null);

    public Plan OneCharge() => Add([new Stage([[new Leg(++_legs, LegKind.Charge)]], IsHasty: false)], next: null);

    private Plan Add(Stage[] stages, Plan? next)
    {
        _plans.Add(new Plan(_plans.Count, stages, next));
        return _plans[^1];
    }

    /// <summary>A mistake is alone in its stage, because the refusal of another branch would hide its exception.</summary>
    private Stage NextStage(bool isChild) => random.Chance(0.15)
        ? new([[new Leg(++_legs, LegKind.Throws + random.Next(3))]], IsHasty: false)
        : new([.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => NextBranch(isChild))], IsHasty: random.Chance(0.5));

    private Leg[] NextBranch(bool isChild) => [.. Enumerable.Range(0, random.Next(1, 3)).Select(_ =>
    {
        var kind = Kinds[random.Next(Kinds.Length - (isChild ? 1 : 0))];
        return new Leg(++_legs, kind, kind <= LegKind.Charge && random.Chance(0.08), kind == LegKind.Child ? Next(true) : null);
    })];
}
