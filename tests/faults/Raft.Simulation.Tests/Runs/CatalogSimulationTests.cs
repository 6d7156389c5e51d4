using System.Buffers;
using Raft.Actors.Catalog;
using Raft.Actors.StateMachines;
using Raft.Simulation.Catalog;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>The catalogue of the system group under all faults.</summary>
public sealed class CatalogSimulationTests
{
    private static readonly SimulationOptions Created = new()
    {
        Nodes = 3,
        Faults = FaultOptions.All,
        Duration = TimeSpan.FromSeconds(10),
        Workload = CatalogWorkload.Create,
    };

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void A_name_has_one_group_at_a_time_and_each_group_that_was_acknowledged_is_another_one_after_a_drop() =>
        RunOperators(seeds: 3);

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public void The_same_holds_for_more_seeds() => RunOperators(seeds: 10);

    private static void RunOperators(int seeds)
    {
        var options = new SimulationOptions
        {
            Faults = FaultOptions.All,
            Duration = TimeSpan.FromSeconds(20),
            Workload = () => new Operators(),
        };

        var report = new Simulator(options).Run(new SeedRange(1, seeds));

        Assert.Empty(report.Failures.Select(run => $"seed {run.Seed}: {run.Violation}"));
        Assert.InRange(report.Committed, 20 * seeds, long.MaxValue);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void Processes_run_and_balance_the_groups_of_the_catalogue_in_the_same_way_each_time()
    {
        var simulator = new Simulator(Created);

        var (run, again) = (simulator.Run(2), simulator.Run(2));

        Assert.Null(run.Violation);
        Assert.Equal(run.TraceHash, again.TraceHash);
        Assert.All(
            ["bootstrapped by all", "linearizability", CreatedGroups.Followed, CreatedGroups.Balanced],
            check => Assert.InRange(run.Checks[check], 1, long.MaxValue));
    }

    /// <summary>A node restarts with a catalogue that is older than a drop for which it has deleted its journal.</summary>
    [Fact]
    public void The_deleted_journal_of_a_dropped_group_is_not_reported_as_damaged() =>
        Assert.Null(new Simulator(Created with { Duration = TimeSpan.FromSeconds(20), Search = SearchStrategy.Targeted })
            .Run(49).Violation);

    [Fact]
    public void Groups_are_not_created_beside_other_groups() => Assert.Equal(
        "Groups are created only in runs with one group, fixed members and no adversary.",
        Assert.Throws<ArgumentException>(() => new Simulator(Created with { Groups = 2 })).Message);

    /// <summary>Operators who create and drop the same few groups, and nodes that delete their data.</summary>
    private sealed class Operators : Workload
    {
        private const int Names = 4;
        private long _newest = 1;

        public override IStateMachine CreateStateMachine() => new GroupCatalog();

        public override Request NextRequest(int client, Random random)
        {
            var name = $"g{random.Next(Names)}";
            return random.Next(4) switch
            {
                0 => Command(new CatalogCommand { Drop = name }),
                1 => Command(new CatalogCommand { Deleted = new NodeOfGroup(_newest, $"n{random.Next(1, 3)}") }),
                _ => Command(new CatalogCommand { Create = new CreateGroup(name, "store", ["n1=a:1", "n2=b:1"], Limit: 50) }),
            };
        }

        public override void OnReturned(Operation operation)
        {
            if (operation.Outcome == OperationOutcome.Done && Entry(operation) is { } entry) _newest = entry.Created;
        }

        public override string? Examine(IStateMachine machine)
        {
            var entries = CatalogCodec.Read(machine.Query(CatalogCodec.Json.Write(new CatalogQuery(0)))).Entries;
            var twice = entries.Where(entry => !entry.IsDropped).GroupBy(entry => entry.Name).FirstOrDefault(g => g.Count() > 1);
            return twice is not null ? $"{twice.Key} is the name of {twice.Count()} groups"
                : entries.FirstOrDefault(entry => entry.Hosts.Count == 0) is { } empty ? $"{empty.Id} is remembered for nobody"
                : null;
        }

        public override string Criterion => "a group is one group until it is dropped";

        /// <summary>Between two groups with one name there was a drop that may have taken effect.</summary>
        public override long Verify(IReadOnlyList<Operation> history)
        {
            var created = history.Where(o => o.Outcome == OperationOutcome.Done)
                .Where(o => o.Request.Tag is CatalogCommand { Create: not null })
                .OrderBy(o => o.Index).Select(Entry).OfType<CatalogEntry>().ToArray();
            var dropped = history.Where(o => o.Outcome != OperationOutcome.NotDone)
                .Select(o => ((CatalogCommand)o.Request.Tag!).Drop).ToHashSet();
            foreach (var group in created.GroupBy(entry => entry.Name))
            {
                var ids = group.Select(entry => entry.Created).ToArray();
                if (!ids.SequenceEqual(ids.Order()) || (ids.Distinct().Count() > 1 && !dropped.Contains(group.Key)))
                    throw new ViolationException(new Violation(
                        Criterion, "a name changes its group only after a drop", group.Key, string.Join(", ", ids)));
            }

            return created.Length;
        }

        private static CatalogEntry? Entry(Operation operation) =>
            CatalogCodec.Json.Read<CatalogResult>(new ReadOnlySequence<byte>(operation.Result)).Entry;

        private static Request Command(CatalogCommand command) =>
            new(RequestType.Command, CatalogCodec.Json.Write(command), $"{command}", command);
    }
}
