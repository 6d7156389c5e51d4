using Raft.Simulation.Banking;
using Raft.Simulation.Everything;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;
using Raft.Simulation.Workloads;

namespace Raft.Simulation;

/// <summary>
/// The workload <c>actors</c> of <c>raft simulate</c>: accounts that send each other money, of which none may be lost or doubled.
/// <see cref="BankWorkload"/> has the clients and further checks.
/// </summary>
internal static class Accounts
{
    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation => field ??= Of(program => new BankWorkload(program));

    /// <summary>The workload <c>slots</c>: the same bank, while its groups are split.</summary>
    public static ActorSimulation Splitting => field ??= Of(program => new SlotsWorkload(program));

    /// <summary>Creates the workload <c>everything</c>: the same again, in groups that are placed and backed up.</summary>
    public static Func<Workload> Everything { get; } = () => Placed.ToOptions().Workload();

    private static ActorSimulation Placed => field ??= Of(program => new EverythingWorkload(program));

    private static ActorSimulation Of(Func<ActorProgram, ActorWorkload> workload) =>
        new ActorSimulation(ClerkBuild.Second.NewOptions(), workload)
            .Calls(_ => throw new NotSupportedException("The workload chooses the calls."))
            .AtTheEnd(states => All(states).Sum(a => a.Money - AccountState.Start) is not 0 and var more
                ? $"the accounts have {more} more than at the start"
                : null);

    private static IEnumerable<AccountState> All(ActorStates states) => states.Of<Account, AccountState>().Values;
}
