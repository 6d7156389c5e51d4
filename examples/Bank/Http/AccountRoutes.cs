using Bank.Domain;
using Microsoft.AspNetCore.Http.HttpResults;
using Raft.Actors.AspNetCore;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;

namespace Bank.Http;

/// <summary>The HTTP API. Every node accepts every request, and every change of an account an Idempotency-Key.</summary>
internal static class AccountRoutes
{
    public static void MapAccounts(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/accounts", ListAsync).WithSummary("All accounts.");
        var account = routes.MapGroup("/api/accounts/{name:maxlength(40)}");
        account.MapGet("", GetAsync).WithSummary("An account, with every change that was acknowledged before.");
        var change = account.MapGroup("").WithIdempotencyKey();
        change.MapPut("", OpenAsync).WithSummary("Opens the account, if it is not open.");
        change.MapDelete("", CloseAsync).WithSummary("Closes an empty account.");
        change.MapPost("/deposits", DepositAsync)
            .WithSummary("Deposits money. With an Idempotency-Key it can be repeated, and is done once.");
        change.MapPost("/transfers", TransferAsync)
            .WithSummary("Sends money to another account. With an Idempotency-Key it can be repeated, and is done once.");
        change.MapPut("/standing-orders/{to}", SetOrderAsync).WithSummary("Sends money at regular intervals.");
        change.MapDelete("/standing-orders/{to}", CancelOrderAsync).WithSummary("Ends a standing order.");
        routes.MapPost("/api/version", RaiseVersionAsync)
            .WithSummary("Enables what this version of the program introduced. Call it when all nodes run it.");
    }

    /// <summary>This node answers reads itself. It asks the leader only how recent its state must be.</summary>
    private static async Task<Ok<AccountBody[]>> ListAsync(IActorClient actors, CancellationToken cancellationToken)
    {
        var names = await actors.Get<Register>(Register.Name)
            .AskAsync(new GetNames(), ReadConsistency.Follower, cancellationToken);
        var accounts = await Task.WhenAll(names.Select(name => FindAsync(actors, name, cancellationToken)));
        return TypedResults.Ok(accounts.OfType<AccountBody>().ToArray());
    }

    private static async Task<Results<Ok<AccountBody>, ProblemHttpResult>> GetAsync(
        string name, IActorClient actors, CancellationToken cancellationToken) =>
        await FindAsync(actors, name, cancellationToken) is { } account
            ? TypedResults.Ok(account)
            : TypedResults.Problem($"There is no account {name}.", statusCode: StatusCodes.Status404NotFound);

    private static async Task<Ok<BalanceBody>> OpenAsync(
        string name, HttpRequest request, IActorClient actors, CancellationToken cancellationToken) =>
        Ok(await actors.Get<Account>(name).AskAsync(new OpenAccount(), request.GetIdempotencyKey(), cancellationToken));

    private static async Task<NoContent> CloseAsync(
        string name, HttpRequest request, IActorClient actors, CancellationToken cancellationToken)
    {
        await actors.Get<Account>(name).TellAsync(new CloseAccount(), request.GetIdempotencyKey(), cancellationToken);
        return TypedResults.NoContent();
    }

    private static async Task<Ok<BalanceBody>> DepositAsync(
        string name, Deposit deposit, HttpRequest request, IActorClient actors, CancellationToken cancellationToken) =>
        Ok(await actors.Get<Account>(name).AskAsync(deposit, request.GetIdempotencyKey(), cancellationToken));

    private static async Task<Ok<BalanceBody>> TransferAsync(
        string name, Transfer transfer, HttpRequest request, IActorClient actors, CancellationToken cancellationToken) =>
        Ok(await actors.Get<Account>(name).AskAsync(transfer, request.GetIdempotencyKey(), cancellationToken));

    private static async Task<NoContent> SetOrderAsync(
        string name, string to, OrderTerms terms, HttpRequest request, IActorClient actors, CancellationToken cancellationToken)
    {
        var order = new StandingOrder(to, terms.Amount, TimeSpan.FromSeconds(terms.EverySeconds));
        await actors.Get<Account>(name).TellAsync(new SetStandingOrder(order), request.GetIdempotencyKey(), cancellationToken);
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> CancelOrderAsync(
        string name, string to, HttpRequest request, IActorClient actors, CancellationToken cancellationToken)
    {
        await actors.Get<Account>(name).TellAsync(new CancelStandingOrder(to), request.GetIdempotencyKey(), cancellationToken);
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> RaiseVersionAsync(IActorClient actors, CancellationToken cancellationToken)
    {
        await actors.RaiseVersionAsync(cancellationToken);
        return TypedResults.NoContent();
    }

    private static async Task<AccountBody?> FindAsync(IActorClient actors, string name, CancellationToken cancellationToken) =>
        await actors.Get<Account>(name).AskAsync(new GetAccount(), ReadConsistency.Follower, cancellationToken) is { } state
            ? new AccountBody(name, state.Balance, state.OnTheWay, [.. state.StandingOrders.Select(BodyOf)], state.Movements)
            : null;

    private static OrderBody BodyOf(StandingOrder order) => new(order.To, order.Amount, (int)order.Every.TotalSeconds);

    private static Ok<BalanceBody> Ok(decimal balance) => TypedResults.Ok(new BalanceBody(balance));
}

internal sealed record BalanceBody(decimal Balance);

/// <summary>A standing order as in the request, whose path names the receiver.</summary>
internal sealed record OrderTerms(decimal Amount, int EverySeconds);

internal sealed record OrderBody(string To, decimal Amount, int EverySeconds);

internal sealed record AccountBody(
    string Name,
    decimal Balance,
    IReadOnlyList<Payment> OnTheWay,
    IReadOnlyList<OrderBody> StandingOrders,
    IReadOnlyList<Movement> Movements);
