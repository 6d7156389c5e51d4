using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Sends the operations of all actors of a process to one group, in few commands. Thread-safe.</summary>
/// <param name="client">Returns the group's client, which may change.</param>
internal sealed class GroupClient(Func<IRaftClient> client)
{
    /// <summary>With more, commands would hold few operations each.</summary>
    private const int MaxInFlight = 2;

    private readonly Queue<Waiting> _waiting = new();
    private int _inFlight;

    /// <summary>Sends an operation together with others.</summary>
    public Task<Result> SendAsync(Operation operation, CancellationToken cancellationToken)
    {
        var waiting = new Waiting(operation, cancellationToken);
        lock (_waiting)
        {
            _waiting.Enqueue(waiting);
            if (_inFlight == MaxInFlight) return waiting.Task;
            _inFlight++;
        }

        _ = SendWaitingAsync();
        return waiting.Task;
    }

    /// <summary>Sends an operation that needs no space, and so must not share a command that the quota refuses.</summary>
    public async Task<Result> SendAloneAsync(Operation operation, CancellationToken cancellationToken) =>
        (await ProposeAsync(new Command { Operations = { operation } }, cancellationToken).ConfigureAwait(false)).Operations[0];

    /// <summary>Repeats a deletion until it has deleted everything.</summary>
    public async Task DeleteAsync(Operation deletion, CancellationToken cancellationToken)
    {
        Result result;
        do result = await SendAloneAsync(deletion, cancellationToken).ConfigureAwait(false);
        while (result.Outcome == Outcome.Unfinished);
        Require(result);
    }

    public async Task<Page> AskAsync(Request request, CancellationToken cancellationToken)
    {
        var answered = await client().QueryAsync(request.ToByteArray(), cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        return Page.Parser.ParseFrom(answered.Answer.Span);
    }

    /// <exception cref="IOException">The operation was not done.</exception>
    public static void Require(Result result)
    {
        if (result.Outcome == Outcome.Done) return;
        throw new IOException(result.Outcome == Outcome.PartsMissing
            ? "The parts of a large write expired before it was complete. Nothing was stored."
            : "The Raft group refused the operation as invalid. Nothing was stored.");
    }

    private async Task<Results> ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        var applied = await client().ProposeAsync(command.ToByteArray(), cancellationToken).ConfigureAwait(false);
        return Results.Parser.ParseFrom(applied.Result.Span);
    }

    private async Task SendWaitingAsync()
    {
        while (NextBatch() is { } batch)
        {
            try
            {
                var command = new Command { Operations = { batch.Select(waiting => waiting.Operation) } };
                var results = await ProposeAsync(command, CancellationToken.None).ConfigureAwait(false);
                for (var i = 0; i < batch.Count; i++) batch[i].SetResult(results.Operations[i]);
            }
#pragma warning disable CA1031 // The callers get it.
            catch (Exception e)
#pragma warning restore CA1031
            {
                foreach (var waiting in batch) waiting.TrySetException(e);
            }
        }
    }

    private List<Waiting>? NextBatch()
    {
        lock (_waiting)
        {
            var batch = new List<Waiting>();
            for (var bytes = 0; bytes < Limits.Part && _waiting.TryDequeue(out var next); bytes += next.Bytes) batch.Add(next);
            if (batch.Count > 0) return batch;
            _inFlight--;
            return null;
        }
    }

    private sealed class Waiting(Operation operation, CancellationToken cancellationToken) : TaskCompletionSource<Result>
    {
        /// <summary>An operation whose caller has given up is sent as an empty one, which changes nothing.</summary>
        public Operation Operation => cancellationToken.IsCancellationRequested ? new Operation() : operation;

        public int Bytes { get; } = operation.CalculateSize() + sizeof(int);
    }
}
