using Bank.Domain;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Xunit;

namespace Bank.Tests;

/// <summary>The bank's accounts on nodes that crash, with messages that are lost and disks that fail.</summary>
public sealed class SimulationTests
{
    private const int Deposited = 1000;

    /// <summary>Customers only deposit thousands, so any other total has lost or doubled money.</summary>
    [Fact, Trait(Lane.Name, Lane.CI)]
    public void No_fault_makes_or_loses_money() => Run(new SeedRange(1, 1));

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public void The_same_holds_for_more_seeds() => Run(new SeedRange(2, 10));

    private static void Run(SeedRange seeds)
    {
        var failures = Simulate.Actors(actors => actors.Add<Account>().Add<Register>())
            .Calls(NextCall)
            .Always(states => All(states).Any(account => account.Balance < 0) ? "an account is overdrawn" : null)
            .AtTheEnd(states => All(states).Sum(account => account.Balance) % Deposited == 0 ? null : "money is lost or doubled")
            .Run(seeds);

        Assert.All(failures, Assert.Fail);
    }

    private static IEnumerable<AccountState> All(ActorStates states) => states.Of<Account, AccountState>().Values;

    private static ActorCall NextCall(Random random)
    {
        var name = $"a{random.Next(4)}";
        return random.Next(10) switch
        {
            < 2 => ActorCall.To<Account>(name, new OpenAccount()),
            < 4 => ActorCall.To<Account>(name, new Deposit(Deposited)),
            _ => ActorCall.To<Account>(name, new Transfer($"a{random.Next(5)}", random.Next(1, 700))),
        };
    }
}
