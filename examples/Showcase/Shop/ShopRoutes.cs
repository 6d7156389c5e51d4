using Raft.Actors.AspNetCore;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Shop;

internal static class ShopRoutes
{
    public static void MapShop(this IEndpointRouteBuilder routes)
    {
        var product = routes.MapGroup("/products/{name:maxlength(40)}");
        product.MapGet("", (string name, IActorClient actors) => actors.Get<IProduct>(name).GetStock());
        product.MapPost("", (string name, int count, HttpRequest request, IActorClient actors) =>
            actors.Get<IProduct>(name).WithIdempotencyKey(request.GetIdempotencyKey()).Restock(count));

        var cart = routes.MapGroup("/carts/{name:maxlength(40)}");
        cart.MapGet("", (string name, IActorClient actors) => actors.Get<ICart>(name).GetItems());
        cart.MapPost("/items", (string name, string product, int count, HttpRequest request, IActorClient actors) =>
            actors.Get<ICart>(name).WithIdempotencyKey(request.GetIdempotencyKey()).AddItem(product, count));
        cart.MapPost("/checkout", (string name, HttpRequest request, IActorClient actors) =>
            actors.Get<ICart>(name).WithIdempotencyKey(request.GetIdempotencyKey()).CheckOut());
        cart.MapGet("/events", (string name, IActorClient actors) =>
            actors.Get<ICart>(name).WatchAsync<CartEvent>().ToServerSentEvents());
    }
}
