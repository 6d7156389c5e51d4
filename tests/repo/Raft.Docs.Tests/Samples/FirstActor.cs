using Raft.ReplicatedActors;

namespace Raft.Docs.Tests.Samples;

/// <summary>The README of Raft.ReplicatedActors.</summary>
internal static class FirstActor
{
    public sealed record Deposit(decimal Amount) : ICommand<decimal>;
    public sealed record AccountState(decimal Balance = 0);

    public sealed class Account : ReplicatedActor<AccountState>
    {
        public decimal Handle(Deposit deposit)
        {
            if (deposit.Amount <= 0) throw new ActorRefusedException("Deposit more than nothing.");
            State = State with { Balance = State.Balance + deposit.Amount };
            return State.Balance;
        }
    }

    public static async Task CallAsync(IActorClient actors)
    {
        var balance = await actors.Get<Account>("ann").AskAsync(new Deposit(5));
    }
}
