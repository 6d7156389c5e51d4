using Raft.Actors.AspNetCore;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Workflows;

namespace Showcase.Shop;

internal static class CheckoutRoutes
{
    public static void MapCheckouts(this IEndpointRouteBuilder routes)
    {
        var checkout = routes.MapGroup("/checkouts/{id:maxlength(40)}");

        // The id tells a repeated request from a new one, so this needs no idempotency key.
        checkout.MapPost("", (string id, string customer, string product, int count, IActorClient actors) =>
            actors.GetWorkflow<Checkout>(id).StartAsync(new Purchase(customer, product, count)));
        checkout.MapPost("/approval", (string id, bool granted, HttpRequest request, IActorClient actors) =>
            actors.GetWorkflow<Checkout>(id).SignalAsync(new Approval(granted), request.GetIdempotencyKey()));
        checkout.MapPost("/cancel", (string id, IActorClient actors) => actors.GetWorkflow<Checkout>(id).CancelAsync());
        checkout.MapGet("", async (string id, IActorClient actors) =>
            await actors.GetWorkflow<Checkout>(id).GetStatusAsync() is { } info
                ? Results.Ok(new { Status = $"{info.Status}", info.Reason })
                : Results.NotFound());
        checkout.MapGet("/receipt", (string id, IActorClient actors, CancellationToken aborted) =>
            actors.GetWorkflow<Checkout>(id).GetResultAsync(aborted));
    }
}
