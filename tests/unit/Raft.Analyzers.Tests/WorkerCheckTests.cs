using Xunit;

namespace Raft.Analyzers.Tests;

public sealed class WorkerCheckTests
{
    [Theory]
    [InlineData("public void Use() => _task ??= Task.Run(Loop);")]
    [InlineData("public void Use() { _ = Loop(); }")]
    [InlineData("public void Use() => Start(); void Start() { Task.Run(async () => await Loop()); }")]
    [InlineData("public void Use() { async Task Later() => await Loop(); _ = Later(); }")]
    [InlineData("public void Use() => Go(); async void Go() => await Loop();")]
    [InlineData("public void Use() => new Timer(_ => Loop().Wait());")]
    [InlineData("public void Use() => new Thread(() => Loop().Wait()).Start();")]
    [InlineData("public void Use() => _ = Started; Task Started => _task ??= Loop();")]
    [InlineData("Lazy<Task> _lazy; void Init() => _lazy = new(Loop); public void Use() => _ = _lazy.Value;")]
    [InlineData("public void Use() { using (ExecutionContext.SuppressFlow()) _ = Loop(); }")]
    [InlineData("System.Collections.Generic.List<Task> _all = []; public void Use() => _all.Add(Task.Run(Loop));")]
    [InlineData("public void Use() { var started = Task.Run(Loop); _task = started; }")]
    [InlineData("public void Use() => new System.Timers.Timer().Elapsed += (_, _) => Loop().Wait();")]
    [InlineData("Func<int, Task> _send; public void Use() => _task ??= Task.Run(async () => await _send(1));")]
    [InlineData("public void Use() => new Own(this); class Own { public Own(Service of) { _ = Task.Run(of.Loop); } }")]
    public async Task A_service_that_starts_a_worker_when_a_handler_uses_it_is_reported(string members) =>
        Assert.Equal(["RAFT025"], await ProblemsAsync(members));

    [Theory]
    [InlineData("public void Use() { using (ExecutionContext.SuppressFlow()) _task ??= Task.Run(Loop); }")]
    [InlineData("public void Use() { using var flow = ExecutionContext.SuppressFlow(); _ = Task.Run(() => Loop()); }")]
    [InlineData("public void Use() { } public void StartByHost() => _task = Task.Run(Loop);")]
    [InlineData("public void Use() => _ = Task.Run(() => Console.WriteLine());")]
    [InlineData("public void Use() => _ = Both().IsCompleted; async Task Both() { var one = Loop(); await Loop(); await one; }")]
    [InlineData("static IActorClient All = null; Task _first = Task.Run(() => All.Get<ICart>(\"c\").Add()); "
        + "public void Use() => _first.Wait();")]
    public async Task Work_that_is_awaited_or_starts_elsewhere_or_calls_no_actor_is_not(string members) =>
        Assert.Empty(await ProblemsAsync(members));

    private static Task<IEnumerable<string>> ProblemsAsync(string members)
    {
        var source = $$"""
            using System;
            using System.Threading;
            using System.Threading.Tasks;
            using Raft.ReplicatedActors;
            using Raft.ReplicatedActors.Typed;

            interface ICart : IActor { Task Add(); }
            interface IService { void Use(); }
            class Cart(IService service) : ReplicatedActor<int>, ICart { public async Task Add() => service.Use(); }
            class Service(IActorClient actors) : IService
            {
                Task _task;
                async Task Loop() => await actors.Get<ICart>("c").Add();
                {{members}}
            }
            """;
        return ActorDiagnostics.IdsAsync(source);
    }
}
