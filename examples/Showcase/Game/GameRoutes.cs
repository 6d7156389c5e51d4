using Raft.Actors.AspNetCore;
using Raft.ReplicatedActors;

namespace Showcase.Game;

internal static class GameRoutes
{
    public static void MapGame(this IEndpointRouteBuilder routes)
    {
        var game = routes.MapGroup("/lobbies/{lobby:maxlength(40)}");
        game.MapPost("/players/{player:maxlength(40)}", (string lobby, string player, HttpRequest request, IActorClient actors) =>
            actors.Get<Lobby>(lobby).AskAsync(new Join(player), request.GetIdempotencyKey()));
        game.MapGet("/players/{player:maxlength(40)}", (string lobby, string player, IActorClient actors) =>
            actors.Get<Player>($"{lobby}/{player}").AskAsync(new GetPlayer()));
        game.MapPost("/matches/{match:int}", (
            string lobby, int match, string player, int guess, HttpRequest request, IActorClient actors) =>
            actors.Get<Match>($"{lobby}/{match}").AskAsync(new Guess($"{lobby}/{player}", guess), request.GetIdempotencyKey()));
        game.MapGet("/matches/{match:int}/events", (string lobby, int match, IActorClient actors) =>
            actors.Get<Match>($"{lobby}/{match}").WatchAsync<MatchEvent>().ToServerSentEvents());
    }
}
