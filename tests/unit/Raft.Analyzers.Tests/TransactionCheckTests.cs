using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class TransactionCheckTests
{
    [Theory]
    [InlineData("public async Task Close() => await Pay();")]
    [InlineData("public Task Close() => Help(); Task Help() => Pay();")]
    [InlineData("public Task Close() { Task Later() => ((ICart)this).Pay(); return Later(); }")]
    [InlineData("public Task Close() => Twice(Pay); static async Task Twice(Func<Task> step) => await step();")]
    public async Task A_command_that_calls_a_transaction_of_its_own_class_is_reported(string members) =>
        Assert.Equal(["RAFT027"], await ProblemsAsync(members));

    [Theory]
    [InlineData("[Transaction] public async Task Close() => await Pay();")]
    [InlineData("[Transaction] public Task Close() => Help(); Task Help() => Pay();")]
    [InlineData("public Task Close() => Context.Get<ICart>(\"other\").Pay();")]
    [InlineData("public async Task Close() => Context.StartTimer(\"t\", TimeSpan.Zero, TimeSpan.FromSeconds(1), () => Pay());")]
    public async Task A_call_that_runs_as_a_transaction_is_not(string members) => Assert.Empty(await ProblemsAsync(members));

    private static Task<IEnumerable<string>> ProblemsAsync(string members)
    {
        var source = $$"""
            using System;
            using System.Threading.Tasks;
            using Raft.ReplicatedActors;
            using Raft.ReplicatedActors.Typed;

            interface ICart : IActor { [Transaction] Task Pay(); Task Close(); }
            class Cart : ReplicatedActor<int>, ICart { public async Task Pay() => State++; {{members}} }
            """;
        return ActorDiagnostics.IdsAsync(source);
    }
}
