using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Raft.Simulation.Testing;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>A workflow whose method a test brings along, and can replace as a deploy would.</summary>
public sealed class Script(Stage stage) : Workflow<int, string>
{
    public new string Id => base.Id;

    public new DateTimeOffset UtcNow => base.UtcNow;

    public IShelf Shelf => Get<IShelf>("shelf");

    public new Guid NewGuid(string name) => base.NewGuid(name);

    /// <summary>A step that notes its name in the stage, after some virtual time.</summary>
    public Task<string> Do(string name, double seconds = 0, Action? then = null, RetryPolicy? retry = null, object? item = null)
    {
        return item is null ? Step(name, RunAsync, retry) : Step(name, $"{item}", RunAsync, retry);

        async Task<string> RunAsync(string key, CancellationToken token)
        {
            stage.Keys.Add(key);
            if (seconds > 0) await Task.Delay(TimeSpan.FromSeconds(seconds), stage.Time, token);
            then?.Invoke();
            stage.Log.Add($"{name} {item}".TrimEnd());
            return name;
        }
    }

    public Task<T> Work<T>(string name, Func<CancellationToken, Task<T>> function, TimeSpan? timeout = null) =>
        Step(name, (_, token) => function(token), timeout: timeout);

    public new void Undo(Func<Task> action) => base.Undo(action);

    public Task Sleep(double days) => Delay(TimeSpan.FromDays(days));

    public Task<T> Wait<T>()
        where T : notnull => Receive<T>();

    public Task<Note?> WaitFor(double days) => Receive<Note>(TimeSpan.FromDays(days));

    public IWorkflow<Script> Other(string id) => GetWorkflow<Script>(id);

    public Task<string> Again(int input) => ContinueWith(input);

#pragma warning disable RAFT031 // The injected function is the method itself.
    protected override Task<string> Run(int input) => stage.Play.Body(this, input);
#pragma warning restore RAFT031
}

public sealed class Doubler : Workflow<int, int>
{
    protected override Task<int> Run(int input) => Step("double", (_, _) => Task.FromResult(2 * input));
}

public sealed record Note(string Text);

/// <summary>What the processes of a test share.</summary>
public sealed class Play(Func<Script, int, Task<string>> body)
{
    public Func<Script, int, Task<string>> Body { get; set; } = body;

    public List<string> Log { get; } = [];

    public List<string> Keys { get; } = [];

    public ActorSimulation Simulation => Simulate.Actors(actors => actors.AddWorkflow<Script>().Add<Shelf>().Add<Starter>())
        .Services(services => services.AddSingleton(this).AddSingleton<Stage>());

    /// <summary>Runs a test whose workflow has been started.</summary>
    public void Test(Func<ActorTest, IWorkflow<Script>, Task> test) => Simulation.Test(async host =>
    {
        var flow = host.Actors.GetWorkflow<Script>("a");
        await flow.StartAsync(0);
        await host.AdvanceAsync(TimeSpan.FromSeconds(0.2));
        await test(host, flow);
    });
}

public sealed class Stage(Play play, TimeProvider time)
{
    public Play Play => play;

    public TimeProvider Time => time;

    public List<string> Log => play.Log;

    public List<string> Keys => play.Keys;
}

public interface IShelf : IActor
{
    Task<int> Take(int count);

    Task Put(int count);

    Task Jam(bool isJammed);

    [ReadOnly]
    Task<int> Count();

    [ReadOnly]
    Task<string> Who();
}

public sealed record ShelfState(int Count = 10, bool IsJammed = false);

public sealed class Shelf : ReplicatedActor<ShelfState>, IShelf
{
    public async Task<int> Take(int count) =>
        State.IsJammed ? throw new InvalidOperationException("It is jammed.")
        : count > State.Count ? throw new ActorRefusedException("Too few are left.")
        : (State = State with { Count = State.Count - count }).Count;

    public async Task Put(int count) =>
        State = State.IsJammed ? throw new ActorRefusedException("It is shut.") : State with { Count = State.Count + count };

    public async Task Jam(bool isJammed) => State = State with { IsJammed = isJammed };

    public async Task<int> Count() => State.Count;

    public async Task<string> Who() => $"{Context.Sender?.Kind} {RequestContext.Get("tenant")}";
}

public interface IStarter : IActor
{
    Task Begin(string id, bool fails);
}

public sealed class Starter : ReplicatedActor<int>, IStarter
{
    public async Task Begin(string id, bool fails)
    {
        await Context.GetWorkflow<Script>(id).StartAsync(++State);
        await Context.GetWorkflow<Script>(id).SignalAsync(new Note("from the actor"));
        if (fails) throw new ActorRefusedException("No.");
    }
}

internal static class Flows
{
    public static async Task<string> ReasonAsync(this IWorkflow<Script> flow, WorkflowStatus status)
    {
        var info = await flow.GetStatusAsync();
        Assert.True(info?.Status == status, $"It should be {status}, and is {info}.");
        return info.Reason ?? "";
    }

    public static async Task PausedAsync(this IWorkflow<Script> flow, string why) =>
        Assert.Contains(why, await flow.ReasonAsync(WorkflowStatus.Paused), StringComparison.Ordinal);

    public static async Task OrderAsync(this ActorTest test, WorkflowOrder order, string id = "a")
    {
        await test.Actors.AskAsync<ActorOf<Script>, WorkflowInfo>(id, new OrderWorkflow(order), key: null, default);
        await test.AdvanceAsync(TimeSpan.FromSeconds(1));
    }

    public static async Task RefusedAsync(this Task call, string why) =>
        Assert.Contains(why, (await Assert.ThrowsAsync<ActorRefusedException>(() => call)).Message, StringComparison.Ordinal);
}
