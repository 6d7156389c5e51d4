namespace Raft.Hosting.Tests.Typed;

public interface ICounter : IActor
{
    Task<int> Add(int by);

    [ReadOnly]
    ValueTask<int> Count(CancellationToken cancellationToken = default);

    [OneWay]
    Task Bump();

    Task<int> AddTo(ICounter other, int by);

    Task BumpAndRefuse(ICounter other, bool refuses);

    Task Forget(ICounter other);

    Task AddLater(int by, TimeSpan delay);

    Task AddDaily(int by);

    Task Crash();
}

public sealed class Counter : ReplicatedActor<int>, ICounter
{
    public async Task<int> Add(int by) => by >= 0 ? State += by : throw new ActorRefusedException("It only counts up.");

    public ValueTask<int> Count(CancellationToken cancellationToken) => ValueTask.FromResult(State);

    public Task Bump() => Add(1);

    public async Task<int> AddTo(ICounter other, int by)
    {
        State++;
        return await other.Add(by);
    }

    public async Task BumpAndRefuse(ICounter other, bool refuses)
    {
        await other.Bump();
        if (refuses) throw new ActorRefusedException("No.");
    }

    public Task Forget(ICounter other)
    {
#pragma warning disable RAFT020 // The mistake is the point.
        _ = other.Add(1);
#pragma warning restore RAFT020
        return Task.CompletedTask;
    }

    public async Task AddLater(int by, TimeSpan delay) => Context.Remind<ICounter>("later", delay, self => self.Add(by));

    public async Task AddDaily(int by) => Context.RemindEvery<ICounter>("daily", TimeSpan.FromDays(1), self => self.Add(by));

    public async Task Crash() => throw new InvalidOperationException("A bug.");
}

public interface INamed : IActor
{
    [ReadOnly]
    Task<string> Describe();
}

public interface IRoom : INamed, IActor<long>
{
    Task Enter(INamed visitor);

    [ReadOnly]
    Task<List<INamed>> Visitors();
}

public interface IPlayer : INamed, IActor<Guid>
{
    Task Go(long room);
}

public sealed class Room : ReplicatedActor<Dictionary<INamed, int>>, IRoom
{
    public async Task Enter(INamed visitor) => State[visitor] = State.GetValueOrDefault(visitor) + 1;

    public async Task<List<INamed>> Visitors() => [.. State.Keys];

    public async Task<string> Describe() => $"room {this.GetKey() + 1} with {State.Values.Sum()} visits";
}

public sealed class Player : ReplicatedActor<string>, IPlayer
{
    public Task Go(long room) => Context.Get<IRoom>(room).Enter(this);

    public async Task<string> Describe() => $"player {this.GetKey():N}";
}

public interface IPile<T> : IActor
    where T : notnull
{
    ValueTask Push(T item);

    ValueTask<T[]> All();
}

public sealed class Pile<T> : ReplicatedActor<T[]>, IPile<T>
    where T : notnull
{
    public async ValueTask Push(T item) => State = [.. State, item];

    public async ValueTask<T[]> All() => State;
}
