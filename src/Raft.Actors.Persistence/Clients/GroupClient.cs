using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Dispatching;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Sends the operations and requests of all actors of a process to one group. Thread-safe.</summary>
internal sealed class GroupClient
{
    /// <summary>A failure stops an actor, so a request outlasts an overload of about as long as it waits for a leader.</summary>
    private const int MaxAttempts = 100;

    private readonly Func<IRaftClient> _client;
    private readonly OperationBatcher _batcher;

    /// <param name="client">Returns the group's client, which may change.</param>
    public GroupClient(Func<IRaftClient> client)
    {
        _client = client;
        _batcher = new OperationBatcher(command => ProposeAsync(command, CancellationToken.None), RunBatch.Queue);
    }

    /// <summary>The time between two attempts.</summary>
    public TimeSpan OverloadPause { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Sends an operation together with others.</summary>
    public Task<Result> SendAsync(Operation operation, CancellationToken cancellationToken) =>
        _batcher.SendAsync(operation, cancellationToken);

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

    /// <summary>Sends operations that are applied in their order.</summary>
    public async Task<Results> ProposeAsync(Command command, CancellationToken cancellationToken)
    {
        var bytes = command.ToByteArray();
        var applied = await RetryAsync(() => _client().ProposeAsync(bytes, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return Results.Parser.ParseFrom(applied.Result.Span);
    }

    /// <param name="request">The request.</param>
    /// <param name="token">Stops waiting.</param>
    /// <param name="mayStayHere">Whether the replica of this process may answer, so that the page does not travel.</param>
    public async Task<Page> AskAsync(Request request, CancellationToken token, bool mayStayHere = false)
    {
        var bytes = request.ToByteArray();
        Task<Answered<ReadOnlyMemory<byte>>> Ask() => mayStayHere && _client() is IReplicaClient near
            ? near.QueryNearbyAsync(bytes, token)
            : _client().QueryAsync(bytes, cancellationToken: token);
        var answered = await RetryAsync(Ask, token).ConfigureAwait(false);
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

    private async ValueTask<T> RetryAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await request().ConfigureAwait(false);
            }
            catch (OverloadedException) when (attempt < MaxAttempts)
            {
                await Task.Delay(OverloadPause, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
