using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Docs.Tests.Samples;

/// <summary>The README of Raft.ReplicatedActors, and the actor of docs/from-orleans.md.</summary>
internal static class FirstActor
{
    public interface IAccount : IActor
    {
        Task<decimal> Deposit(decimal amount);
    }

    public sealed class Account : ReplicatedActor<decimal>, IAccount
    {
        public async Task<decimal> Deposit(decimal amount) => State += amount;
    }

    public static async Task CallAsync(IActorClient actors)
    {
        var balance = await actors.Get<IAccount>("ann").Deposit(5);
    }
}

/// <summary>The records of docs/actors/interfaces.md.</summary>
internal static class RecordActor
{
    public sealed record Deposit(decimal Amount) : ICommand<decimal>;

    public sealed class Account : ReplicatedActor<decimal>
    {
        public decimal Handle(Deposit deposit) => State += deposit.Amount;
    }

    public static async Task CallAsync(IActorClient actors)
    {
        var balance = await actors.Get<Account>("ann").AskAsync(new Deposit(5));
    }
}
