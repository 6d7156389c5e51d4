using Raft.Actors.AspNetCore;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Shop;

internal static class OrderRoutes
{
    private const int PageSize = 20;

    public static void MapOrders(this IEndpointRouteBuilder routes)
    {
        var orders = routes.MapGroup("/orders");
        orders.MapGet("/open", (string? after, IActorClient actors) => ListAsync(actors, OrderStatus.Open, after));
        orders.MapGet("/shipped", (string? after, IActorClient actors) => ListAsync(actors, OrderStatus.Shipped, after));
        orders.MapPost("/{id:guid}/ship", (Guid id, string? note, HttpRequest request, IActorClient actors) =>
            actors.Get<IOrder>(id).WithIdempotencyKey(request.GetIdempotencyKey()).Ship(note ?? ""));
        orders.MapDelete("/{id:guid}", (Guid id, IActorClient actors) => actors.Get<IOrder>(id).Delete());
    }

    private static async Task<IResult> ListAsync(IActorClient actors, OrderStatus status, string? after)
    {
        try
        {
            var orders = actors.States<IOrder, OrderState>().By(order => order.StatusAndDate).For(status);
            return Results.Ok(await orders.PageAsync(PageSize, after));
        }
        catch (ArgumentException e)
        {
            // The continuation comes from the caller.
            return Results.Problem(e.Message, statusCode: StatusCodes.Status400BadRequest);
        }
    }
}
