using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Tests.Fixtures;

namespace Raft.ReplicatedActors.Tests.Deciding;

public sealed record Add(int Count) : ICommand<int>;

public sealed record Fill(int Length) : ICommand;

public sealed record Work(string Script) : ICommand<string>;

public sealed record WorkTogether(string Script) : ICommand<string>;

public sealed record Tag(Guid Id) : ICommand<Guid>;

public sealed record Append(string Text) : ICommand;

public sealed record Note(string Text, DateTimeOffset At = default, Guid Id = default) : ICommand<string>;

public sealed record GetLength(DateTimeOffset From = default, DateTimeOffset To = default, int Serial = 0) : IQuery<int>;

public sealed record GetCount : IQuery<int>;

public sealed record Look(string Script) : IQuery<string>;

public sealed class WorkerState
{
    public int Count { get; set; }

    public string Text { get; set; } = "";
}

/// <summary>What a test has the asynchronous handlers of its workers do, and what it sees of them.</summary>
public sealed class Scripts
{
    public Dictionary<string, Func<WorkerState, ActorContext, Task<string>>> ByName { get; } = [];

    public List<string> Seen { get; } = [];

    /// <summary>Returns a group that decides, with accounts and workers. Workers are placed by what precedes a slash.</summary>
    internal Bank NewBank(Action<ReplicatedActorsOptions>? configure = null, int maxActive = 10, HeapBudget? heap = null) => new(
        options =>
        {
            options.Add<Worker>().PlaceBy<Worker>(name => name.Split('/')[0]);
            configure?.Invoke(options);
        },
        maxActive,
        decides: true,
        services: new ServiceCollection().AddSingleton(this).AddScoped<Tool>(),
        heap: heap);
}

/// <summary>A scoped service.</summary>
public sealed class Tool(Scripts scripts) : IDisposable
{
    public void Dispose() => scripts.Seen.Add("tool disposed");
}

public sealed class Worker(Scripts scripts, Tool tool) : ReplicatedActor<WorkerState>, IDisposable
{
    public int Handle(Add add)
    {
        scripts.Seen.Add($"add {add.Count}");
        State.Count += add.Count;
        return State.Count >= 0 ? State.Count : throw new ActorRefusedException("There is not enough.");
    }

    public void Handle(Fill fill) => State.Text = new string('x', fill.Length);

    public void Handle(Append append) => State.Text += append.Text;

    public string Handle(Note note)
    {
        scripts.Seen.Add($"note of day {note.At.Day}");
        State.Text += note.Text;
        return note.Text;
    }

    public int Handle(GetLength query) => State.Text.Length;

    public ValueTask<Guid> Handle(Tag tag, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        State.Count++;
        return ValueTask.FromResult(tag.Id);
    }

    public Task<string> Handle(Work work, ActorContext context) => scripts.ByName[work.Script](State, context);

    [Transaction]
    public Task<string> Handle(WorkTogether work, ActorContext context) => scripts.ByName[work.Script](State, context);

    public int Handle(GetCount query) => State.Count;

    public Task<string> Handle(Look look, ActorContext context) => scripts.ByName[look.Script](State, context);

    public void Dispose() => scripts.Seen.Add($"worker with a {tool.GetType().Name} disposed");
}

/// <summary>Tests of a group with workers. Nothing runs beside the test, so an incomplete task waits for the test.</summary>
public abstract class WorkerTests : IDisposable
{
    private protected WorkerTests(HeapBudget? heap = null) => Bank = Scripts.NewBank(heap: heap);

    protected Scripts Scripts { get; } = new();

    /// <summary>What handlers wait for.</summary>
    protected TaskCompletionSource Gate { get; } = new();

    private protected Bank Bank { get; }

    private protected FakeNode Node => Bank.Node;

    public void Dispose()
    {
        Bank.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>The result of a call that must have ended.</summary>
    protected static T Now<T>(Task<T> call) =>
        call.IsCompleted ? call.GetAwaiter().GetResult() : throw new InvalidOperationException("The call has not ended.");

    /// <summary>The message of a call that must have failed.</summary>
    protected static string Thrown<TException>(Task call)
        where TException : Exception => Xunit.Assert.IsType<TException>(call.Exception?.InnerException).Message;

    protected ActorHandle<Worker> Get(string name) => Bank.Actors.Get<Worker>(name);

    protected int CountOf(string name) => Now(Get(name).AskAsync(new GetCount()));

    protected string TextOf(string name) => Now(Get(name).AskAsync(new Look(Script((state, _) => Task.FromResult(state.Text)))));

    /// <summary>The messages in all inboxes.</summary>
    protected IReadOnlyList<FailedMessage> Failed() => Now(Bank.Inspector.Messages.ListAsync()).Messages;

    /// <summary>Returns the name of a new script.</summary>
    protected string Script(Func<WorkerState, ActorContext, Task<string>> script)
    {
        var name = $"script {Scripts.ByName.Count}";
        Scripts.ByName[name] = script;
        return name;
    }

    protected Task<string> WorkAsync(string name, Func<WorkerState, ActorContext, Task<string>> script) =>
        Get(name).AskAsync(new Work(Script(script)));

    /// <summary>Has cat send ann a message, and begins to deliver it.</summary>
    protected void Send(Func<WorkerState, ActorContext, Task<string>> script) => Send(new Work(Script(script)));

    protected void Send(Work work, string to = "ann")
    {
        Now(WorkAsync("cat", (_, context) =>
        {
            context.Tell<Worker>(to, work);
            return Task.FromResult("");
        }));
        _ = Bank.BeginDelivery();
    }

    protected void OpenGate()
    {
        Gate.SetResult();
        Node.Run();
    }

    protected void Pass(TimeSpan time)
    {
        Bank.Now += time;
        Node.Run();
    }
}
