using Raft.Actors.AspNetCore;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Game;

internal static class GameRoutes
{
    public static void MapGame(this IEndpointRouteBuilder routes)
    {
        var game = routes.MapGroup("/lobbies/{lobby:maxlength(40)}");
        game.MapPost("/players/{player:maxlength(40)}", (string lobby, string player, HttpRequest request, IActorClient actors) =>
            actors.Get<ILobby>(lobby).WithIdempotencyKey(request.GetIdempotencyKey()).Join(player));
        game.MapGet("/players/{player:maxlength(40)}", (string lobby, string player, IActorClient actors) =>
            actors.Get<IPlayer>($"{lobby}/{player}").GetPlayer());
        game.MapPost("/matches/{match:int}", (
            string lobby, int match, string player, int guess, HttpRequest request, IActorClient actors) =>
            actors.Get<IMatch>($"{lobby}/{match}")
                .WithIdempotencyKey(request.GetIdempotencyKey())
                .Guess($"{lobby}/{player}", guess));
        game.MapGet("/matches/{match:int}/events", (string lobby, int match, IActorClient actors) =>
            actors.Get<IMatch>($"{lobby}/{match}").WatchAsync<MatchEvent>().ToServerSentEvents());
    }
}
