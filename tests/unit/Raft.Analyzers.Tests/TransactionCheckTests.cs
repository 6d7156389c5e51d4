using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class TransactionCheckTests
{
    [Theory]
    [InlineData("public async Task Close() => await Pay();")]
    [InlineData("public Task Close() => Help(); Task Help() => Pay();")]
    [InlineData("public Task Close() { Task Later() => ((ICart)this).Pay(); return Later(); }")]
    [InlineData("public Task Close() => Twice(Pay); static async Task Twice(Func<Task> step) => await step();")]
    [InlineData("public Task Close() => ((ICart)this).Ship();")]
    [InlineData("public Task Close() { ICart me = this; return me.Pay(); }")]
    [InlineData("public Task Close() => this.ShipAll();")]
    [InlineData("public Task Close() => new Clerk(this).Go();")]
    [InlineData("readonly Clerk _clerk; public Cart() => _clerk = new(this); public Task Close() => _clerk.Go();")]
    [InlineData("public Task Close() => Finish(); [Transaction] protected override Task Step() => Task.CompletedTask;")]
    [InlineData("static readonly Func<Cart, Task>[] Steps = [cart => cart.Pay()]; public Task Close() => Steps[0](this);")]
    public async Task A_command_that_calls_a_transaction_of_its_own_class_is_reported(string members) =>
        Assert.Equal(["RAFT027"], await ProblemsAsync(members));

    [Theory]
    [InlineData("[Transaction] public async Task Close() => await Pay();")]
    [InlineData("[Transaction] public Task Close() => Help(); Task Help() => Pay();")]
    [InlineData("public Task Close() => Context.Get<ICart>(\"other\").Pay();")]
    [InlineData("public Task Close() => Context.Get<ICart>(\"other\").ShipAll();")]
    [InlineData(
        "public Task Close() => Help(this, Context.Get<ICart>(\"other\")); static Task Help(ICart me, ICart to) => to.Pay();")]
    [InlineData(
        "public async Task Close() => Every(Pay); void Every(Func<Task> it) => Context.StartTimer(\"t\", default, default, it);")]
    public async Task A_call_that_runs_as_a_transaction_is_not(string members) => Assert.Empty(await ProblemsAsync(members));

    [Theory]
    [InlineData("() => Pay()", true)]
    [InlineData("async () => { State++; await Ship(); }", true)]
    [InlineData("Help", true)]
    [InlineData("() => Help()", true)]
    [InlineData("Pay", false)]
    [InlineData("[Transaction] () => Help()", false)]
    [InlineData("() => Context.Get<ICart>(\"other\").Pay()", false)]
    public async Task A_tick_that_calls_a_transaction_must_be_one(string tick, bool isReported) => Assert.Equal(
        isReported ? ["RAFT027"] : [],
        await ProblemsAsync(
            $"public async Task Close() => Context.StartTimer(\"t\", default, default, {tick}); Task Help() => Pay();"));

    private static Task<IEnumerable<string>> ProblemsAsync(string members)
    {
        var source = $$"""
            using System;
            using System.Threading.Tasks;
            using Raft.ReplicatedActors;
            using Raft.ReplicatedActors.Typed;

            interface ICart : IActor { [Transaction] Task Pay(); Task Ship(); Task Close(); }
            static class Carts { public static Task ShipAll(this ICart cart) => cart.Ship(); }
            class Clerk(ICart cart) { public Task Go() => cart.Ship(); }
            class Basis : ReplicatedActor<int>
            {
                protected Task Finish() => Step();
                protected virtual Task Step() => Task.CompletedTask;
            }
            class Cart : Basis, ICart
            {
                public async Task Pay() => State++;
                [Transaction] public async Task Ship() => State++;
                {{members}}
            }
            """;
        return ActorDiagnostics.IdsAsync(source);
    }
}
