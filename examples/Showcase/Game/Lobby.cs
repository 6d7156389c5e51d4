using Raft.ReplicatedActors;

namespace Showcase.Game;

/// <summary>Pays the stake. The result is the number of the match, which starts when it has two players.</summary>
public sealed record Join(string Player) : ICommand<int>;

public sealed record LobbyState(int Started = 0, string? Waiting = null);

/// <summary>Pairs players in the order in which they come.</summary>
public sealed class Lobby : ReplicatedActor<LobbyState>
{
    /// <summary>The stake, the seat and the match are one entry. If the match refuses, the player has not paid.</summary>
    [Transaction]
    public async Task<int> Handle(Join join, ActorContext context)
    {
        var (player, number) = ($"{context.Name}/{join.Player}", State.Started + 1);
        await context.Get<Player>(player).TellAsync(new PayStake());
        if (State.Waiting is { } first)
        {
            await context.Get<Match>($"{context.Name}/{number}").TellAsync(new Start(first, player));
            State = new LobbyState(number);
        }
        else
        {
            State = State with { Waiting = player };
        }

        return number;
    }
}
