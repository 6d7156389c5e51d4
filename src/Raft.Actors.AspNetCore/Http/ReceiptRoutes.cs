using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Signing;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Serves <c>/api/receipts</c>: collects the signatures of a majority that an entry is committed.</summary>
/// <param name="group">Chooses the group.</param>
/// <param name="keysOf">Returns what verifies a group's signatures; null in a process without keys.</param>
/// <param name="howToSign">The setting that makes nodes sign their logs, as the reader knows it.</param>
internal sealed class ReceiptRoutes(GroupChoice group, Func<IRaftGroup, INodeKeys?> keysOf, string howToSign)
{
    /// <summary>Followers learn with the next heartbeat that an entry is committed.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private ProblemExample Unsigned =>
        new("Not signed", $"The cluster does not sign its log. See {howToSign} in docs/signed-log.md.");

    private RouteDocument Document => new("getReceipt", "Inspection", "Get a receipt that a write is committed")
    {
        Description = $"Needs {howToSign}. `raft verify` checks the receipt without the cluster. It has the entry's values, so "
            + "it needs the role `admin`.",
        Parameters = [ApiDocument.Path("index", "The `index` in the response to the write.", "1")],
        Answer = "The entry, and the signatures of a majority of the voters.",
        Example = new Receipt("81677e08", "default", 12, [8, 12], [new ReceiptSignature("n1", [48, 130], [48, 69])]),
        Problems = new Dictionary<int, string>
        {
            [400] = "The index is invalid.",
            [404] = "The entry is not committed, or a snapshot has replaced it.",
            [409] = "The cluster does not sign its log.",
            [503] = "No majority has signed in time.",
        },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [404] = new("No such entry", "The leader has the committed entries 1 to 12."),
            [409] = Unsigned,
        },
    };

    public void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet("/receipts/{index}", GetAsync).Produces<Receipt>().Documented(Document);

    private async Task<IResult> GetAsync(HttpRequest request, CancellationToken cancellationToken)
    {
        var index = long.TryParse($"{request.RouteValues["index"]}", out var number) && number > 0
            ? new LogIndex(number)
            : throw RequestProblemException.BadRequest("Invalid index", "The index must be a whole number, 1 or greater.");
        var meant = group.Of(request);
        var leader = await meant.GetMembersAsync(ApiLimits.NodeTimeout, cancellationToken).ConfigureAwait(false);
        var page = await meant.GetLogAsync(index, 1, Timeout, leader.NodeId, cancellationToken).ConfigureAwait(false);
        if (page.Entries is not [var entry] || entry.Index != index || index > page.CommitIndex)
            throw RequestProblemException.NotFound(
                "No such entry", $"The leader has the committed entries {page.FirstIndex} to {page.CommitIndex}.");
        if (page.Receipt is not { Head: var head } || keysOf(meant) is not { } keys)
            throw new RequestProblemException(StatusCodes.Status409Conflict, Unsigned.Title, Unsigned.Detail);
        return RaftJson.Answer(Receipt.Of(entry, await CollectAsync(meant, keys, head, leader.Members).ConfigureAwait(false)));
    }

    private static async Task<IReadOnlyList<SignedHead>> CollectAsync(
        IRaftGroup meant, INodeKeys keys, Head head, IReadOnlyList<MemberStatus> voters)
    {
        using var done = new CancellationTokenSource(Timeout);
        var signatures = new List<SignedHead>();
        var answers = voters.Select(voter => AskAsync(meant, keys, head with { Signer = voter.NodeId }, done.Token));
        await foreach (var asked in Task.WhenEach(answers).ConfigureAwait(false))
        {
            if (await asked.ConfigureAwait(false) is { } signed) signatures.Add(signed);
            if (signatures.Count >= Majority.Of(voters.Count)) await done.CancelAsync().ConfigureAwait(false);
        }

        return signatures.Count >= Majority.Of(voters.Count)
            ? signatures
            : throw new RequestProblemException(
                StatusCodes.Status503ServiceUnavailable,
                "No receipt",
                $"Only {signatures.Count} of {voters.Count} voters have signed entry {head.Last.Index}. Try again, and run raft "
                + "doctor.");
    }

    /// <returns>Null if the node does not sign this statement in time.</returns>
    private static async Task<SignedHead?> AskAsync(IRaftGroup meant, INodeKeys keys, Head head, CancellationToken done)
    {
        try
        {
            while (true)
            {
                var page = await meant.GetLogAsync(head.Last.Index, 1, Timeout, head.Signer, done).ConfigureAwait(false);
                if (page.Receipt is { } signed)
                    return signed.Head == head && LogAuthenticator.ProblemOf(signed, keys) is null ? signed : null;
                await Task.Delay(Pause, done).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is RaftGroupException or OperationCanceledException)
        {
            return null;
        }
    }
}
