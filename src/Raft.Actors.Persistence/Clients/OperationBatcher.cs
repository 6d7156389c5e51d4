using Akka.Dispatch;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>
/// Joins the operations of all actors of a process into few commands. A command costs the nodes as much as dozens of events, so a
/// busy process has one in flight (docs/design/persistence.md). Thread-safe.
/// </summary>
/// <param name="propose">Sends a command.</param>
/// <param name="runLater">Runs work after what waits for a thread already.</param>
internal sealed class OperationBatcher(Func<Command, Task<Results>> propose, Action<IRunnable> runLater) : IRunnable
{
    /// <summary>With fewer operations in flight, too few would arrive during the wait to repay it.</summary>
    private const int Busy = 4;

    private const int MaxCommandsInFlight = 4;

    private readonly Queue<Waiting> _waiting = new();
    private long _waitingBytes;
    private long _added;
    private int _commands;
    private int _operations;
    private bool _isDue;

    private bool MaySend =>
        _waiting.Count > 0 && _commands < MaxCommandsInFlight && (_operations < Busy || _waitingBytes >= Limits.Part);

    /// <summary>Continuations of the task run on the thread that completes the command's other operations, too.</summary>
    public Task<Result> SendAsync(Operation operation, CancellationToken cancellationToken)
    {
        var waiting = new Waiting(operation, cancellationToken);
        lock (_waiting)
        {
            waiting.Number = ++_added;
            _waiting.Enqueue(waiting);
            _waitingBytes += waiting.Bytes;
        }

        SendSoon();
        return waiting.Task;
    }

    public void Run() => _ = SendBatchAsync();

    void IThreadPoolWorkItem.Execute() => Run();

    /// <summary>The actors that are about to run add their operations first.</summary>
    private void SendSoon()
    {
        lock (_waiting)
        {
            if (_isDue || !MaySend) return;
            _isDue = true;
        }

        runLater(this);
    }

    private async Task SendBatchAsync()
    {
        var (batch, newest) = BeginBatch();
        if (batch.Count == 0) return;
        SendSoon();
        try
        {
            var command = new Command { Operations = { batch.Select(waiting => waiting.Operation) } };
            var results = await propose(command).ConfigureAwait(false);
            for (var i = 0; i < batch.Count; i++) batch[i].SetResult(results.Operations[i]);
        }
        catch (Exception e)
        {
            // What has waited as long would only fail later, each batch after a timeout of its own.
            foreach (var waiting in batch.Concat(TakeUpTo(newest))) waiting.TrySetException(e);
        }

        lock (_waiting) (_commands, _operations) = (_commands - 1, _operations - batch.Count);
        SendSoon();
    }

    private (List<Waiting> Batch, long Newest) BeginBatch()
    {
        lock (_waiting)
        {
            _isDue = false;
            var batch = new List<Waiting>(Math.Min(_waiting.Count, 256));
            for (var before = _waitingBytes; before - _waitingBytes < Limits.Part && _waiting.Count > 0;) batch.Add(Take());
            if (batch.Count > 0) (_commands, _operations) = (_commands + 1, _operations + batch.Count);
            return (batch, _added);
        }
    }

    private List<Waiting> TakeUpTo(long number)
    {
        lock (_waiting)
        {
            var taken = new List<Waiting>();
            while (_waiting.TryPeek(out var next) && next.Number <= number) taken.Add(Take());
            return taken;
        }
    }

    private Waiting Take()
    {
        var next = _waiting.Dequeue();
        _waitingBytes -= next.Bytes;
        return next;
    }

    private sealed class Waiting(Operation operation, CancellationToken cancellationToken) : TaskCompletionSource<Result>
    {
        /// <summary>An operation whose caller has given up is sent as an empty one, which changes nothing.</summary>
        public Operation Operation => cancellationToken.IsCancellationRequested ? new Operation() : operation;

        public int Bytes { get; } = operation.CalculateSize() + sizeof(int);

        public long Number { get; set; }
    }
}
