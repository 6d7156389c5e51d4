using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class CreationCheckTests
{
    [Theory]
    [InlineData("if (n < 0 || Context.Exists) return; State.Balance += n; State.Name = name.Trim();")]
    [InlineData("if (!Context.Exists && n >= 0) { State.Balance = n; State.IsOpen = false; }")]
    [InlineData("if (Context.Exists) throw new Exception(); if (n >= 0) State.Fill(n);")]
    public async Task A_command_that_may_leave_a_new_actor_as_it_is_is_reported(string code) =>
        Assert.Equal(["RAFT028"], await ProblemsAsync(code));

    [Theory]
    [InlineData("if (n >= 0) State.Balance = n;")]
    [InlineData("if (Context.Exists) throw new Exception(); State.Balance = n;")]
    [InlineData("if (!Context.Exists) State.Fill(n);")]
    [InlineData("if (!Context.Exists) throw new Exception(); State.Balance = n;")]
    [InlineData("if (Context.Exists) throw new Exception();")]
    [InlineData("if (n < 0 || Context.Exists) return; State = new() { Balance = n };")]
    [InlineData("if (n < 0 || Context.Exists) return; State = State; State.Balance = n;")]
    [InlineData("if (n < 0 || Context.Exists) return; State.Balance = n; State.IsOpen = true;")]
    [InlineData("if (n < 0 || Context.Exists) return; State.Balance = n; State.Since = Context.UtcNow;")]
    [InlineData("if (n < 0 || Context.Exists) return; State.Balance = n; State.Moves.Add(n);")]
    [InlineData("if (n < 0 || Context.Exists) return; State.Owner = name;")]
    [InlineData("if (n < 0 || Context.Exists) return; State.Fill(7);")]
    [InlineData("if (n < 0 || Context.Exists) return; State.Balance = n; Context.Publish(name);")]
    public async Task One_that_creates_it_or_is_not_there_to_do_so_is_not(string code) => Assert.Empty(await ProblemsAsync(code));

    private static Task<IEnumerable<string>> ProblemsAsync(string code) => ActorDiagnostics.IdsAsync($$"""
        #nullable enable
        using System;
        using System.Collections.Generic;
        using System.Threading.Tasks;
        using Raft.ReplicatedActors;
        using Raft.ReplicatedActors.Typed;

        class Ledger
        {
            public decimal Balance { get; set; }
            public bool IsOpen { get; set; }
            public string Name { get; set; } = "";
            public string? Owner { get; set; }
            public DateTimeOffset Since { get; set; }
            public List<int> Moves { get; } = [];
            public void Fill(int amount) => Balance = amount;
        }

        interface IAccount : IActor { Task Open(int n, string name); }
        class Account : ReplicatedActor<Ledger>, IAccount { public async Task Open(int n, string name) { {{code}} } }
        """);
}
