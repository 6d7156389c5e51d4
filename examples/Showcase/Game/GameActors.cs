using Raft.ReplicatedActors.Hosting;

namespace Showcase.Game;

public static class GameActors
{
    /// <summary>The lobby eu, the player eu/ann and the match eu/1 have one key, so a transaction can span them.</summary>
    public static ReplicatedActorsOptions AddGame(this ReplicatedActorsOptions actors) => actors
        .Add<Lobby>().PlaceBy<Lobby>(LobbyOf)
        .Add<Player>().PlaceBy<Player>(LobbyOf)
        .Add<Match>().PlaceBy<Match>(LobbyOf);

    private static string LobbyOf(string name) => name.Split('/')[0];
}
