namespace Raft.Hosting.Tests.Desk;

public interface IChore : IActor
{
    Task<int> Run();

    Task RunAt(DateTimeOffset due);

    Task RunAfter(TimeSpan delay);

    Task RunOnTimer(TimeSpan period);

    Task<Moment> Now();

    [ReadOnly]
    Task<int> Runs();
}

public sealed record Moment(DateTimeOffset Date, TimeSpan Time);

public sealed class Chore(Breakpoint breakpoint) : ReplicatedActor<int>, IChore
{
    public async Task<int> Run()
    {
        await breakpoint.HitAsync();
        return ++State;
    }

    public async Task RunAt(DateTimeOffset due) => Context.RemindAt<IChore>("run", due, self => self.Run());

    public async Task RunAfter(TimeSpan delay) => Context.Remind<IChore>("run", delay, self => self.Run());

    public async Task RunOnTimer(TimeSpan period) => Context.StartTimer<IChore>("run", period, self => self.Run());

    public async Task<Moment> Now() => new(Context.UtcNow, Context.Time);

    public async Task<int> Runs() => State;
}

/// <summary>Holds the handlers that reach it while it is set.</summary>
public sealed class Breakpoint
{
    private TaskCompletionSource? _set;
    private int _hits;

    public int Hits => Volatile.Read(ref _hits);

    /// <summary>Called on the handler's thread.</summary>
    public Action? OnHit { get; set; }

    public void Set() => _set = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Continue() => _set!.TrySetResult();

    public Task HitAsync()
    {
        Interlocked.Increment(ref _hits);
        OnHit?.Invoke();
        return _set?.Task ?? Task.CompletedTask;
    }
}
