using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples;

/// <summary>docs/actors.md.</summary>
public sealed class AccountGuideTests
{
    [Fact]
    public void A_key_keeps_the_first_answer_and_belongs_to_one_command() => Simulate
        .Actors(actors => actors.Add<AccountGuide.Account>())
        .Test(async test =>
        {
            var ann = test.Actors.Get<AccountGuide.IAccount>("ann");
            var (first, second) = (new IdempotencyKey("first"), new IdempotencyKey("second"));

            Assert.Equal(5, await ann.WithIdempotencyKey(first).Deposit(5));
            Assert.Equal(5, await ann.WithIdempotencyKey(first).Deposit(5));
            await Assert.ThrowsAsync<RequestRefusedException>(() => ann.WithIdempotencyKey(first).Deposit(6));
            await Assert.ThrowsAsync<ActorRefusedException>(() => ann.WithIdempotencyKey(second).Deposit(0));
            Assert.Equal(5, await ann.Balance());
        });
}

internal static class AccountGuide
{
    public interface IAccount : IActor
    {
        Task<decimal> Deposit(decimal amount);

        [ReadOnly]
        Task<decimal> Balance();
    }

    public sealed record AccountState(decimal Balance = 0);

    public sealed class Account : ReplicatedActor<AccountState>, IAccount
    {
        public async Task<decimal> Deposit(decimal amount)
        {
            if (amount <= 0) throw new ActorRefusedException("Deposit a positive amount.");
            State = State with { Balance = State.Balance + amount };
            return State.Balance;
        }

        public async Task<decimal> Balance() => State.Balance;
    }

    public static void Map(WebApplication app)
    {
        app.MapGet("/accounts/{name}", (string name, IActorClient actors) => actors.Get<IAccount>(name).Balance());
        app.MapPost("/accounts/{name}", (string name, decimal amount, HttpRequest request, IActorClient actors) =>
            actors.Get<IAccount>(name).WithIdempotencyKey(request.GetIdempotencyKey()).Deposit(amount));
    }
}
