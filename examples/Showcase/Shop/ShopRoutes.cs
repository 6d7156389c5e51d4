using Raft.Actors.AspNetCore;
using Raft.ReplicatedActors;

namespace Showcase.Shop;

internal static class ShopRoutes
{
    public static void MapShop(this IEndpointRouteBuilder routes)
    {
        var product = routes.MapGroup("/products/{name:maxlength(40)}");
        product.MapGet("", (string name, IActorClient actors) => actors.Get<Product>(name).AskAsync(new GetStock()));
        product.MapPost("", (string name, int count, HttpRequest request, IActorClient actors) =>
            actors.Get<Product>(name).AskAsync(new Restock(count), request.GetIdempotencyKey()));

        var cart = routes.MapGroup("/carts/{name:maxlength(40)}");
        cart.MapGet("", (string name, IActorClient actors) => actors.Get<Cart>(name).AskAsync(new GetItems()));
        cart.MapPost("/items", (string name, string product, int count, HttpRequest request, IActorClient actors) =>
            actors.Get<Cart>(name).AskAsync(new AddItem(product, count), request.GetIdempotencyKey()));
        cart.MapPost("/checkout", (string name, HttpRequest request, IActorClient actors) =>
            actors.Get<Cart>(name).AskAsync(new CheckOut(), request.GetIdempotencyKey()));
        cart.MapGet("/events", (string name, IActorClient actors) =>
            actors.Get<Cart>(name).WatchAsync<CartEvent>().ToServerSentEvents());
    }
}
