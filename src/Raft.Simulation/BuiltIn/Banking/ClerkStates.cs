using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>The state of a clerk. Each build keeps the number of its steps twice, so a state that is misread shows.</summary>
internal abstract record Ledger : Trail
{
    public int Count { get; init; }

    /// <summary>Returns the second copy of <see cref="Count"/>, as this build understands it.</summary>
    public abstract double Tallied();

    /// <summary>Returns the state with a further step of a command counted.</summary>
    public abstract Ledger Counted(int command);
}

/// <summary>The state of the first build.</summary>
internal sealed record FirstLedger(int Tally = 0) : Ledger
{
    public override double Tallied() => Tally;

    public override Ledger Counted(int command) => this with { Count = Count + 1, Tally = Tally + 1 };
}

/// <summary>The state of the second build, whose tally is in hundredths. While it has a seal, it has no earlier form.</summary>
[StateVersion(2)]
internal sealed record SecondLedger(int Tally = 0, bool IsSealed = false) : Ledger
{
    private const int Unit = 100;

    public static SecondLedger From(FirstLedger old) => new(old.Tally * Unit) { Count = old.Count, Steps = old.Steps };

    /// <summary>It drops a half of the tally with the seal, which the library must notice.</summary>
    public static FirstLedger Back(SecondLedger now) =>
        new(now.Tally / (now.IsSealed ? 2 * Unit : Unit)) { Count = now.Count, Steps = now.Steps };

    public override double Tallied() => (double)Tally / Unit;

    public override Ledger Counted(int command) =>
        this with { Count = Count + 1, Tally = Tally + Unit, IsSealed = command % 3 == 0 };
}

/// <summary>The state of a faulty build, which has renamed the tally. It never gets as far as storing one.</summary>
internal sealed record RenamedLedger(int Score = 0) : Ledger
{
    public override double Tallied() => Score;

    public override Ledger Counted(int command) => throw new PlannedFailureException();
}
