using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves the requests that change several keys in one revision: transactions, and deletion by prefix.</summary>
internal sealed class TransactionRoutes(Func<HttpRequest, KeyValueClient> store)
{
    /// <summary>The largest result, and its JSON.</summary>
    private const long AnswerBytes = 3L * Transaction.MaxAnswerBytes;

    private const int MaxPauses = 250;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapPost("/txn", TransactAsync).Produces<TransactionAnswer>().Documented(TransactionDocument.Transact);
        routes.MapDelete("/kv", DeletePrefixAsync).Produces<DeletedAnswer>().Documented(TransactionDocument.DeletePrefix);
    }

    /// <summary>
    /// A transaction can't be refused once it has run, so it first needs room for the largest answer. It waits for that, because
    /// most answers are small, and soon give their room back.
    /// </summary>
    /// <exception cref="OverloadedException">There is none in time.</exception>
    private static async Task<IDisposable> HoldAnswerAsync(CancellationToken cancellationToken)
    {
        for (var pauses = 0; pauses < MaxPauses; pauses++)
        {
            if (HeapBudget.OfProcess.TryHold(HeapHolder.Bodies, AnswerBytes) is { } held) return held;
            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }

        throw new OverloadedException("This process has no memory for the answer of a further transaction. Try again later.");
    }

    private async Task<IResult> TransactAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var body = await RequestBody.ReadTransactionAsync(request, cancellationToken).ConfigureAwait(false);
        var transaction = TransactionBody.Parse(body);
        if (transaction.Then.Concat(transaction.Else).Any(one => one.Kind is KeyOperationKind.Get or KeyOperationKind.GetPrefix))
            request.HttpContext.Response.RegisterForDispose(await HoldAnswerAsync(cancellationToken).ConfigureAwait(false));
        var answer = await RunAsync(request, transaction, cancellationToken).ConfigureAwait(false);

        // The audit trail says which branch has run, and the status does not.
        request.HttpContext.Features.Set(answer);
        return RaftJson.Answer(answer);
    }

    /// <summary>A variable that is not set leaves the key or the prefix empty, which must not delete all keys.</summary>
    private async Task<IResult> DeletePrefixAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var prefix = QueryParameters.Prefix(request, "prefix");
        if (KeyPath.EndsWithSlash(request) || prefix.Length == 0)
            throw RequestProblemException.BadRequest(
                "Invalid key", "The key is empty. Name a key, or omit the slash and name a prefix, as in kv?prefix=PREFIX.");

        var limit = QueryParameters.Number(request, "limit", otherwise: 0, min: 1, KeyValueStore.MaxDeletedKeys);
        var delete = new Transaction { Then = [KeyOperation.DeletePrefix(prefix, (int)limit)] };
        var result = await RunAsync(request, delete, cancellationToken).ConfigureAwait(false);
        return RaftJson.Answer(DeletedAnswer.Of(prefix, result));
    }

    private async Task<TransactionAnswer> RunAsync(
        HttpRequest request, Transaction transaction, CancellationToken cancellationToken) => TransactionAnswer.Of(
        await store(request).TransactAsync(transaction, IdempotencyHeader.Of(request), cancellationToken).ConfigureAwait(false));
}
