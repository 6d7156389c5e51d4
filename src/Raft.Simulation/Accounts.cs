using Raft.ReplicatedActors;
using Raft.Simulation.Workloads;

namespace Raft.Simulation;

/// <summary>
/// The workload <c>actors</c> of <c>raft simulate</c>: accounts that send each other money, of which none may be lost or doubled.
/// </summary>
internal static class Accounts
{
    private const int Number = 5;

    /// <summary>The simulation, without options.</summary>
    public static ActorSimulation Simulation { get; } = Simulate.Actors(actors => actors.Add<Account>())
        .Calls(NextCall)
        .Always(states => All(states).Any(a => a.Balance < 0) ? "an account is overdrawn" : null)
        .AtTheEnd(states => All(states).Sum(a => a.Balance + a.Reserved - AccountState.Start) is not 0 and var more
            ? $"the accounts have {more} more than at the start"
            : null);

    private static IEnumerable<AccountState> All(ActorStates states) => states.Of<Account, AccountState>().Values;

    private static ActorCall NextCall(Random random)
    {
        var name = Name(random);
        return random.Next(10) switch
        {
            < 2 => ActorCall.To<Account, int>(name, new CountMoney()),
            < 4 => ActorCall.To<Account>(name, new SetMoneyAside(random.Next(AccountState.Start / 2))),
            _ => ActorCall.To<Account>(name, new SendMoney(Name(random), random.Next(AccountState.Start))),
        };
    }

    private static string Name(Random random) => $"a{random.Next(Number) + 1}";
}

internal sealed record SendMoney(string To, int Amount) : ICommand<int>;

internal sealed record TakeMoney(int Amount) : ICommand;

internal sealed record SetMoneyAside(int Amount) : ICommand;

internal sealed record CountMoney : IQuery<int>;

internal sealed record AccountState(int Balance = AccountState.Start, int Reserved = 0)
{
    public const int Start = 100;
}

/// <summary>An account that refuses too much money, which then goes back.</summary>
internal sealed class Account : ReplicatedActor<AccountState>
{
    private const int Limit = 150;

    public int Handle(SendMoney transfer, ActorContext context)
    {
        if (transfer.Amount > State.Balance) throw new ActorRefusedException("There are not enough funds.");
        State = State with { Balance = State.Balance - transfer.Amount };
        context.Tell<Account>(transfer.To, new TakeMoney(transfer.Amount), ifRefused: new ReturnMoney(transfer.Amount));
        return State.Balance;
    }

    public void Handle(TakeMoney receive)
    {
        State = State with { Balance = State.Balance + receive.Amount };
        if (State.Balance > Limit) throw new ActorRefusedException("The account would have too much.");
    }

    public void Handle(ReturnMoney back) => State = State with { Balance = State.Balance + back.Amount };

    /// <summary>Puts something aside, and back later.</summary>
    public void Handle(SetMoneyAside give, ActorContext context)
    {
        if (give.Amount > State.Balance) throw new ActorRefusedException("There are not enough funds.");
        State = new AccountState(State.Balance - give.Amount + State.Reserved, give.Amount);
        context.Remind("give back", TimeSpan.FromSeconds(2), new FreeMoney());
    }

    public void Handle(FreeMoney back) => State = new AccountState(State.Balance + State.Reserved);

    public int Handle(CountMoney query) => State.Balance;

    internal sealed record ReturnMoney(int Amount) : ICommand;

    internal sealed record FreeMoney : ICommand;
}
