using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Showcase.Game;

public interface IPlayer : IActor
{
    Task PayStake();

    [OneWay]
    Task Collect(int coins);

    [ReadOnly]
    Task<PlayerState> GetPlayer();
}

public sealed record PlayerState(int Coins = 10, int Stakes = 0);

/// <summary>A player's purse. A match costs one coin.</summary>
public sealed class Player : ReplicatedActor<PlayerState>, IPlayer
{
    public async Task PayStake() => State = State.Coins > 0
        ? new PlayerState(State.Coins - 1, State.Stakes + 1)
        : throw new ActorRefusedException($"{Context.Name} has no coins left.");

    public async Task Collect(int coins) => State = State with { Coins = State.Coins + coins };

    public async Task<PlayerState> GetPlayer() => State;
}
