using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Game;

public interface ILobby : IActor
{
    /// <summary>Pays the stake. The result is the number of the match, which starts when it has two players.</summary>
    Task<int> Join(string player);
}

public sealed record LobbyState(int Started = 0, string? Waiting = null);

/// <summary>Pairs players in the order in which they come.</summary>
public sealed class Lobby : ReplicatedActor<LobbyState>, ILobby
{
    /// <summary>The stake, the seat and the match are one entry. If the match refuses, the player has not paid.</summary>
    [Transaction]
    public async Task<int> Join(string player)
    {
        var (name, number) = ($"{Context.Name}/{player}", State.Started + 1);
        await Context.Get<IPlayer>(name).PayStake();
        if (State.Waiting is { } first)
        {
            await Context.Get<IMatch>($"{Context.Name}/{number}").Start(first, name);
            State = new LobbyState(number);
        }
        else
        {
            State = State with { Waiting = name };
        }

        return number;
    }
}
