using Raft.Simulation.Engine;

namespace Raft.Simulation.Faults;

/// <summary>Draws the faults that a targeted run has in addition to some of those of <see cref="FaultSchedule"/>.</summary>
/// <param name="options">The kinds and probabilities of faults.</param>
/// <param name="random">The source of randomness.</param>
/// <param name="nodes">The number of nodes without those outside.</param>
/// <param name="nonMembers">The number of nodes that wait outside.</param>
/// <param name="duration">The duration of the run.</param>
internal sealed class TargetedSchedule(FaultOptions options, SeededRandom random, int nodes, int nonMembers, TimeSpan duration)
{
    /// <summary>The lowest probability in <see cref="FaultOptions.All"/>. A kind with less is drawn less often.</summary>
    private const double FullWeight = 0.015;

    private const int TicksPerSecond = 10;
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(1);
    private static readonly double[] Appetite = [0.25, 1, 1, 2];

    /// <summary>Mild faults that last for the whole run. They widen every race, and cost no steps.</summary>
    public IEnumerable<Fault> DrawBackground()
    {
        Fault Lasting(FaultKind kind, double least, double most, params int[] whom) =>
            new(kind, AtOnce, duration - AtOnce, whom, least + ((most - least) * random.NextDouble()));
        int[] Most() => [.. Enumerable.Range(0, nodes + nonMembers).Where(_ => random.Chance(0.7))];

        var faults = new List<Fault>();
        if (Has(FaultKind.SlowDisk, 0.4)) faults.AddRange(Most().Select(n => Lasting(FaultKind.SlowDisk, 5, 100, n)));
        if (Has(FaultKind.SlowStateMachine, 0.3))
            faults.AddRange(Most().Select(n => Lasting(FaultKind.SlowStateMachine, 1, 50, n)));
        if (Has(FaultKind.SlowLink, 0.3))
        {
            faults.AddRange(
                from one in Most() from other in Enumerable.Range(0, one) select Lasting(FaultKind.SlowLink, 5, 100, one, other));
        }

        if (Has(FaultKind.Duplication, 0.3)) faults.Add(Lasting(FaultKind.Duplication, 0.1, 0.5));
        if (Has(FaultKind.Reordering, 0.3)) faults.Add(Lasting(FaultKind.Reordering, 0.1, 0.5));
        if (Has(FaultKind.Loss, 0.15)) faults.Add(Lasting(FaultKind.Loss, 0.01, 0.1));
        if (Has(FaultKind.Delay, 0.1)) faults.Add(Lasting(FaultKind.Delay, 0.005, 0.03));
        return faults;
    }

    /// <summary>Faults that wait for a change of a node.</summary>
    public IEnumerable<Fault> DrawAimed(Focus focus)
    {
        var others = Enum.GetValues<FaultKind>().Where(kind => Has(kind, 0.3)).ToArray();
        var faults = new List<Fault>();
        foreach (var tactic in focus.Tactics)
        {
            var probability = tactic.PerSecond * Appetite[random.Next(Appetite.Length)] / TicksPerSecond;
            for (var tick = 1; tick < duration.TotalSeconds * TicksPerSecond; tick++)
            {
                if (!random.Chance(probability)) continue;
                var kinds = tactic.Kinds ?? (others.Length > 0 && random.Chance(0.5) ? others : Focus.Outages);
                var kind = kinds[random.Next(kinds.Length)];
                if (Has(kind, 1)) faults.Add(Aimed(kind, tactic.Trigger, TimeSpan.FromSeconds(tick) / TicksPerSecond));
            }
        }

        return faults;
    }

    private bool Has(FaultKind kind, double probability) =>
        (kind != FaultKind.MemberChange || nodes + nonMembers >= FaultSchedule.NodesOfMemberChange)
        && random.Chance(probability * Math.Min(1, options[kind] / FullWeight));

    private Fault Aimed(FaultKind kind, Trigger trigger, TimeSpan at)
    {
        var whom = FaultSchedule.Whom(kind, random, kind == FaultKind.MemberChange ? nodes + nonMembers : nodes);
        if (kind is FaultKind.Partition or FaultKind.OneWayPartition && random.Chance(0.7)) whom = whom[..1];

        // Most last long enough for an election, and some end before the others notice.
        var lasts = random.Chance(0.25) ? Doubled(10, 5) : Doubled(600, 3);
        var strength = kind == FaultKind.Crash ? random.Next(8) : FaultSchedule.Strength(kind, random);
        return new Fault(kind, at, lasts, whom, strength)
        {
            Aim = new Aim(trigger, random.Chance(0.5) ? TimeSpan.Zero : Doubled(1, 7)),
        };
    }

    private TimeSpan Doubled(int milliseconds, int doublings) =>
        TimeSpan.FromMilliseconds(milliseconds * (1 << random.Next(doublings)) * (1 + random.NextDouble()));
}
