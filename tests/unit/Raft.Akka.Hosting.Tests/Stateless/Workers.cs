using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Stateless;

public interface IClerk : IActor
{
    /// <summary>Returns the number of its object.</summary>
    Task<int> Work(TimeSpan time, CancellationToken cancellationToken = default);

    /// <summary>Does what the test has given to the <see cref="Office"/>.</summary>
    [Throws(typeof(ClosedException))]
    Task<string> Run(string what, CancellationToken cancellationToken = default);

    Task<List<int>> Collect(List<int> numbers);

    Task<Memo> Echo(Memo memo);

    Task<IClerk> Ask(IPurse purse);
}

public interface IPurse : IActor
{
    Task<int> Add(int amount);

    [OneWay]
    Task AddLater(int amount);

    [ReadOnly]
    Task<int> Read();

    /// <summary>Calls the clerk, and then adds one.</summary>
    Task<string> Consult(string what);

    [Transaction]
    Task<string> ConsultTogether(string what);

    [ReadOnly]
    Task<string> ConsultReading(string what);

    /// <summary>Does what the test has given to the <see cref="Office"/>.</summary>
    Task<string> Act(string what);

    Task Hire(IClerk clerk);

    Task<string> UseHired(string what);
}

public record Memo(string Text);

public sealed class ClosedException(string message) : Exception(message);

/// <summary>What the workers of all processes share with their test.</summary>
public sealed class Office
{
    private int _created;
    private int _disposed;

    public Func<Clerk, string, CancellationToken, Task<string>> Job { get; set; } = (_, what, _) => Task.FromResult(what);

    public Func<ActorContext, string, Task<string>> Act { get; set; } = (_, what) => Task.FromResult(what);

    public int Created => _created;

    public int Disposed => _disposed;

    public int Hire() => Interlocked.Increment(ref _created);

    public void Dismiss() => Interlocked.Increment(ref _disposed);

    public ActorSimulation Simulated(Action<IServiceCollection>? more = null) => Simulate
        .Actors(actors => actors.AddWorker<Clerk>().Add<Purse>().PlaceBy<Purse>(_ => "all").AddWorkflow<Errand>())
        .Services(services =>
        {
            services.AddSingleton(this);
            more?.Invoke(services);
        });
}

public sealed class Clerk(Office office, TimeProvider time) : StatelessWorker, IClerk, IDisposable
{
    private readonly List<int> _collected = [];
    private bool _isBusy;

    public int Number { get; } = office.Hire();

    public Task Pause(TimeSpan pause, CancellationToken cancellationToken = default) =>
        Task.Delay(pause, time, cancellationToken);

    public async Task<int> Work(TimeSpan time, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isBusy, true)) throw new InvalidOperationException("Two calls share an object.");
        await Pause(time, cancellationToken);
        _isBusy = false;
        return Number;
    }

    public Task<string> Run(string what, CancellationToken cancellationToken) => office.Job(this, what, cancellationToken);

    public Task<List<int>> Collect(List<int> numbers)
    {
        _collected.AddRange(numbers);
        numbers.Clear();
        return Task.FromResult(_collected);
    }

    public Task<Memo> Echo(Memo memo) => Task.FromResult(memo);

    public async Task<IClerk> Ask(IPurse purse)
    {
        await purse.Add(1);
        return this;
    }

    public void Dispose() => office.Dismiss();
}

public sealed record PurseState(int Balance = 0, IClerk? Hired = null);

public sealed class Purse(Office office) : ReplicatedActor<PurseState>, IPurse
{
    public Task<int> Add(int amount) => Task.FromResult((State = State with { Balance = State.Balance + amount }).Balance);

    public Task AddLater(int amount) => Add(amount);

    public Task<int> Read() => Task.FromResult(State.Balance);

    public async Task<string> Consult(string what)
    {
        var answer = await Context.Get<IClerk>("a").Run(what);
        State = State with { Balance = State.Balance + 1 };
        return answer;
    }

    public Task<string> ConsultTogether(string what) => Consult(what);

    public Task<string> ConsultReading(string what) => Context.Get<IClerk>("a").Run(what);

    public Task<string> Act(string what) => office.Act(Context, what);

    public Task Hire(IClerk clerk)
    {
        State = State with { Hired = clerk };
        return Task.CompletedTask;
    }

    public Task<string> UseHired(string what) => State.Hired!.Run(what);
}

public sealed class Errand(IActorClient actors) : Workflow<string, string>
{
    protected override Task<string> Run(string input) => input switch
    {
        "step" => Step("ask", (_, token) => actors.Get<IClerk>("a").Run(input, token)),
#pragma warning disable RAFT031, RAFT036 // The test is about what a build without the analyzers gets.
        "own" => Get<IClerk>("a").Run(input),
        _ => actors.Get<IClerk>("a").Run(input),
#pragma warning restore RAFT031, RAFT036
    };
}
