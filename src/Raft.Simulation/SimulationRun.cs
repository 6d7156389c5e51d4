using Raft.Simulation.Attacks;
using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;
using Raft.Simulation.Connecting;
using Raft.Simulation.Engine;
using Raft.Simulation.Faults;
using Raft.Simulation.Leasing;
using Raft.Simulation.Placing;
using Raft.Simulation.Traces;
using Raft.Simulation.Workloads;

namespace Raft.Simulation;

/// <summary>
/// A run, planned by its seed: a phase with faults and load, then a phase without faults in which the cluster must recover and
/// serve.
/// </summary>
internal sealed class SimulationRun(RunPlan plan, TraceRecorder? recorder = null)
{
    /// <summary>The share of clusters with fixed members that are bootstrapped in the run.</summary>
    private const double BlankStart = 0.125;

    /// <summary>The longest time until a node without a cluster learns another's address.</summary>
    private static readonly TimeSpan LatestDiscovery = TimeSpan.FromSeconds(8);

    public RunResult Run() => Run(out _);

    /// <summary>Runs, and also returns the trace.</summary>
    public Trace RunTraced(string title, string command)
    {
        Run(out var toTrace);
        return toTrace(title, command);
    }

    private SimulatedWorld NewWorld(out string shared)
    {
        var options = plan.Options;
        var draws = new SeededRandom(plan.ScheduleSeed, "world");
        var limits = options.DrawLimits ? SimulatedSettings.Draw(draws, options.Settings, options.HasReadLeases) : "";
        if (options.DrawLimits && plan.Focus is { } focus && plan.Faults.Count > 0)
            limits += $"\n{SimulatedSettings.DrawForTargets(draws, limits, options.Settings, focus.NeedsSnapshots)}";
        var startsBlank = options.BootstrapExpect == 0 && draws.Chance(BlankStart);
        var fastest = TimeSpan.FromMicroseconds(100 + draws.Next(2000));

        // Members compare their heads only while their group is awake. The program has one group, which never hibernates.
        if (options.HasAdversary) limits += "\nraft.hibernate-after = 0s";
        if (options is { DrawLimits: true, Groups: > 1 }) limits += $"\n{SimulatedSettings.DrawForProcess(draws)}";
        if (options.CreatesGroups) limits += $"\n{(options.PlacesGroups ? PlacedGroups.Settings : CreatedGroups.Settings)}";
        if (options.Workload == LeaseWorkload.Create || options.Workload == LeaseWorkload.WithSingletons)
            limits += $"\n{LeaseWorkload.Settings}";
        if (options.HasStateStores)
            limits += $"\n{SimulatedSettings.DrawForStores(new SeededRandom(plan.ScheduleSeed, "stores"))}";
        var hocon = $"{limits}{QuotaSetting(options)}\n{options.Settings}{BootstrapSetting(options)}{JoinSettings(options)}";
        (shared, var count) = (hocon, options.PlacesGroups ? PlacedGroups.Count : options.Groups);
        var groups = count == 1 ? [hocon] : Enumerable.Range(1, count).Select(g => $"{hocon}\nraft.group = g{g}");
        return new SimulatedWorld(plan.ScheduleSeed, new WorldOptions(
            [.. groups.Select(group => SimulatedSettings.Of(options.Nodes, group, RunPlan.NonMembersOf(options)))],
            options.Clients,
            options.Workload,
            options.ThinkTime,
            plan.MaxOperations,
            new Latency(fastest, fastest * 4),
            recorder,
            StartsBlank: startsBlank,
            LatestDiscovery: LatestDiscovery,
            IsWithoutFaults: plan.Faults.Count == 0,
            MembersChange: options.PlacesGroups || plan.Faults.Any(f => f.Kind == FaultKind.MemberChange),
            PlacesGroups: options.PlacesGroups,
            SignsLog: options.HasAdversary,
            HasStores: options.HasStateStores,
            HasClone: plan.Faults.Any(f => f.Kind == FaultKind.ClonedNode)));
    }

    private CatalogGroups? NewCatalog(SimulatedWorld world, string hocon)
    {
        var options = plan.Options;
        var faultsEnd = plan.Faults.Count > 0 ? options.Duration : TimeSpan.Zero;
        var losesDisks = plan.Faults.Count > 0 && options.Faults.BlankDisk > 0;
        return options.PlacesGroups ? new PlacedGroups(world, hocon, faultsEnd) { LosesDisks = losesDisks }
            : options.CreatesGroups ? new CreatedGroups(world, hocon, faultsEnd) { LosesDisks = losesDisks }
            : null;
    }

    private RunResult Run(out Func<string, string, Trace> toTrace)
    {
        using var world = NewWorld(out var hocon);
        SimulatedGroup? Failed() => world.AllGroups.FirstOrDefault(group => group.Observer.Violation is not null);
        var adversary = plan.Options.HasAdversary ? new Adversary(world.AllGroups[0]) : null;
        var created = NewCatalog(world, hocon);
        var connections = plan.Options.HasConnections ? new Connections(world) : null;
        var combined =
            plan.Options is { HasStateStores: true, HasAdversary: false, Groups: 1, Faults.BlankDisk: > 0 } && created is null
            ? new CombinedFaults(world.AllGroups[0])
            : null;
        Violation? violation = null;
        try
        {
            Trouble(world);
            new Recovery(world).Run(created is null ? null : created.Settle);
            if (combined is not null)
            {
                combined.Run();
                new Recovery(world).Run(settle: null);
            }

            foreach (var group in world.AllGroups) group.Observer.End();
            combined?.Recover();
            adversary?.Run();
            (created as PlacedGroups)?.LoseMajority();
        }
        catch (ViolationException e)
        {
            violation = e.Violation;
        }
        catch (Exception e)
        {
            // Whatever a run throws is what this seed found: other seeds go on.
            violation = Failed()?.Observer.Violation ?? new Violation(
                "no uncaught exception",
                "design: no exception leaves the simulation",
                "the simulation ends a run without an exception",
                $"{e.GetType().Name}: {e.Message}");
        }

        if (violation is not null && world.AllGroups.Count > 1 && Failed() is { } failed)
            violation = violation with { Fact = $"in group {failed.Settings.Group}, {violation.Fact}" };
        toTrace = (title, command) => recorder!.ToTrace(title, command, world.AllGroups[recorder.Group], violation);
        return Result(world, violation, Failed(), adversary,
            [.. created?.Rules ?? [], .. connections?.Rules ?? [], .. combined is null ? [] : new[] { combined.Rule }]);
    }

    /// <summary>
    /// In half of the runs in which members change, nodes also join by themselves, and the leader replaces those that are gone.
    /// </summary>
    private string JoinSettings(SimulationOptions options) =>
        options.DrawLimits && options.Faults.MemberChange > 0 && new SeededRandom(plan.ScheduleSeed, "joining").Chance(0.5)
            ? "\nraft.join = on\nraft.max-voters = 4\nraft.dead-node-timeout = 8s"
            : "";

    /// <summary>Some runs of the key-value store have room for two keys. Another workload might never delete anything.</summary>
    private string QuotaSetting(SimulationOptions options) =>
        options.DrawLimits && options.Workload == SimulationOptions.KeyValue
        && new SeededRandom(plan.ScheduleSeed, "quota").Chance(plan.Focus is null ? 0.06 : 0.12)
            ? "\nraft.max-state-bytes = 300\nraft.idempotency-key-lifetime = 2s"
            : "";

    private static string BootstrapSetting(SimulationOptions options) =>
        (options.BootstrapExpect == 0 ? "" : $"\nraft.bootstrap-expect = {options.BootstrapExpect}")
        + (options is { BootstrapExpect: 1, Nodes: > 1 } ? "\nraft.join = on" : "");

    private void Trouble(SimulatedWorld world)
    {
        foreach (var host in world.Hosts) host.Start("start");
        foreach (var client in world.AllGroups.SelectMany(group => group.Clients)) client.Start();
        foreach (var caller in world.Callers) caller.Work();
        foreach (var group in world.AllGroups) group.Effects?.Start();
        new FaultInjector(world).Arm(plan.Faults, plan.Options.Duration);
        foreach (var group in world.AllGroups) new LeaderWork(group).Begin();
        world.RunUntil(plan.Options.Duration);
    }

    private RunResult Result(
        SimulatedWorld world, Violation? violation, SimulatedGroup? failed, Adversary? adversary, WorkloadRule[] further)
    {
        RunObserver[] observers = [.. world.AllGroups.Select(group => group.Observer)];
        var checks = observers.SelectMany(o => o.Checks).AggregateBy(c => c.Name, 0L, (sum, check) => sum + check.Examined);
        if (adversary is not null)
            checks = [.. checks, new(Adversary.Detection, adversary.HasAttacked ? 1 : 0), new(RunObserver.Innocence, 1)];
        var hosted = world.AllGroups.Select(group => group.Workload).OfType<IHostedWorkload>().SelectMany(w => w.Rules)
            .Concat(further);
        checks = [.. checks, .. hosted.Distinct().AggregateBy(rule => rule.Name, 0L, (sum, rule) => sum + rule.Examined)];
        checks = [.. checks, .. world.Crashes?.Counts ?? []];
        return new RunResult(
            plan.Seed,
            violation,
            world.Loop.Hash,
            world.Loop.Steps,
            world.Loop.Now,
            observers.Sum(o => o.Committed.Value),
            observers.Sum(o => o.Elections),
            observers.Sum(o => o.History.Count),
            new Dictionary<FaultKind, long>(observers[0].Faults),
            new Dictionary<string, long>(checks)
            {
                [observers[0].Invariant.Name] = observers.Sum(o => o.Invariant.Examined),
                [StateReplay.Name] = observers.Sum(o => o.Replay.Examined),
                [world.AllGroups.MaxBy(group => group.Observer.Judged)!.Workload.Criterion] = observers.Sum(o => o.Judged),
                [Recovery.Name] = violation is null ? 1 : 0,
            })
        {
            FailedGroup = failed?.Number ?? 0,
        };
    }
}
