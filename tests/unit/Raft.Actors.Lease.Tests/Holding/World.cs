using Microsoft.Extensions.Time.Testing;
using Raft.Actors.Lease.Holding;
using Xunit;

namespace Raft.Actors.Lease.Tests.Holding;

/// <summary>A store and processes, on the test's thread and in virtual time.</summary>
internal sealed class World
{
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    public static readonly LeaseTimes Times =
        new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(5));

    private readonly List<Connection> _connections = [];

    public World() => Store = new ModelStore(Time);

    public FakeTimeProvider Time { get; } = new();

    public ModelStore Store { get; }

    public TimeSpan Now => Time.GetUtcNow() - Time.Start;

    /// <summary>Runs an action outside xUnit's context and scheduler, which would move continuations to other threads.</summary>
    public static void Inline(Action action)
    {
        var (context, task) = (SynchronizationContext.Current, new Task(action));
        SynchronizationContext.SetSynchronizationContext(null);
        task.RunSynchronously(TaskScheduler.Default);
        SynchronizationContext.SetSynchronizationContext(context);
        task.GetAwaiter().GetResult();
    }

    public Process Start(string owner, CancellationToken stop = default)
    {
        var (connection, warnings) = (new Connection(Store, Time), new List<string>());
        var store = Task.FromResult(new LockStore(connection, connection.DeleteAsync));
        var locks = new ProcessLocks(new ProcessLease(store, Times, Time, warnings.Add));
        _connections.Add(connection);
        _ = locks.RunAsync(stop);
        return new Process(locks, connection, new LockOwner(owner), warnings);
    }

    public void Tick()
    {
        Inline(() => Time.Advance(Step));
        Assert.False(_connections.Exists(connection => connection.HasLeftThread), "The run has left its thread.");
    }

    public void Pass(double seconds)
    {
        for (var end = Now + TimeSpan.FromSeconds(seconds); Now < end;) Tick();
    }

    /// <summary>Lets time pass until a task has ended, and returns its result or throws its exception.</summary>
    public T Await<T>(Task<T> task)
    {
        for (var end = Now + TimeSpan.FromMinutes(1); !task.IsCompleted; Tick())
            Assert.True(Now < end, "The task has not ended within a minute.");
        return task.GetAwaiter().GetResult();
    }
}

internal sealed record Process(ProcessLocks Locks, Connection Connection, LockOwner Owner, List<string> Warnings)
{
    public Task<Place?> AcquireAsync(string name = "x") => Locks.Get(name).AcquireAsync(Owner);

    public Task<bool> ReleaseAsync(Task? stopped = null) => Locks.Get("x").ReleaseAsync(Owner, stopped ?? Task.CompletedTask);

    public bool Holds(string name = "x") => Locks.Get(name).Held?.Owner == Owner;

    public void CutOff() => Connection.Fates = _ => Fate.Lost;

    public void Reconnect() => Connection.Fates = _ => Fate.Prompt;
}
