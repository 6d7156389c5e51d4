using Raft.Simulation.Engine;
using Raft.Simulation.Faults;

namespace Raft.Simulation;

/// <summary>Draws the plans of <see cref="SearchStrategy.Targeted"/>.</summary>
internal static class TargetedPlan
{
    private const int SmallCluster = 3;
    private const int MaxHalvings = 3;

    /// <summary>Enough for a few elections in a row.</summary>
    private static readonly TimeSpan ShortestRun = TimeSpan.FromSeconds(7);

    /// <summary>The shares of the kinds that also hit at any time. With all of them, there is seldom a leader.</summary>
    private static readonly double[] UniformShares = [0, 0.15, 0.3, 0.6];

    public static RunPlan Of(SimulationOptions limits, long seed)
    {
        var random = new SeededRandom(seed, "targets");
        var focus = Focus.Draw(random);
        var options = limits with
        {
            Nodes = limits.BootstrapExpect > 0 ? limits.Nodes : Nodes(limits.Nodes, random),
            Duration = limits.BootstrapExpect > 0 ? limits.Duration : Duration(limits.Duration, random),
            ThinkTime = ThinkTime(limits.ThinkTime, focus, random),
            Faults = limits.Faults with
            {
                MemberChange = focus.ChangesMembers ? limits.Faults.MemberChange : 0,
                RolledBackJournal = Math.Max(limits.Faults.RolledBackJournal, limits.Faults.TruncatedJournal),
            },
        };
        var uniform = RunPlan.Uniform(options, seed);
        var share = UniformShares[random.Next(focus.NeedsLoad ? 2 : UniformShares.Length)];
        var kept = Enum.GetValues<FaultKind>().Where(_ => random.Chance(share)).ToHashSet();
        var schedule = new TargetedSchedule(
            options.Faults, random, options.Nodes, RunPlan.NonMembersOf(options), options.Duration);
        Fault[] faults =
            [.. uniform.Faults.Where(f => kept.Contains(f.Kind)), .. schedule.DrawBackground(), .. schedule.DrawAimed(focus)];
        return uniform with { Focus = focus, Faults = [.. faults.OrderBy(f => f.At)] };
    }

    /// <summary>Most bugs show with three nodes, where a step is cheaper and one fault changes more.</summary>
    private static int Nodes(int most, SeededRandom random) =>
        most <= SmallCluster ? most : random.Chance(0.5) ? SmallCluster : most - random.Next(most - SmallCluster);

    /// <summary>A run of half the length is twice as likely, so that each length gets the same share of the time.</summary>
    private static TimeSpan Duration(TimeSpan longest, SeededRandom random)
    {
        var halvings = 0;
        while (halvings < MaxHalvings && longest / (2 << halvings) >= ShortestRun) halvings++;
        var divisor = 1 << int.Log2(1 + random.Next((2 << halvings) - 1));
        return divisor == 1 ? longest : TimeSpan.FromSeconds(Math.Ceiling(longest.TotalSeconds / divisor));
    }

    private static TimeSpan ThinkTime(TimeSpan longest, Focus focus, SeededRandom random)
    {
        int[] divisors = focus.NeedsLoad ? [4, 10] : [1, 1, 1, 1, 3, 3, 10];
        return new TimeSpan(Math.Max(1, longest.Ticks / divisors[random.Next(divisors.Length)]));
    }
}
