using Raft.ReplicatedActors;

namespace Showcase.Game;

public sealed record PayStake : ICommand;

public sealed record Collect(int Coins) : ICommand;

public sealed record GetPlayer : IQuery<PlayerState>;

public sealed record PlayerState(int Coins = 10, int Stakes = 0);

/// <summary>A player's purse. A match costs one coin.</summary>
public sealed class Player : ReplicatedActor<PlayerState>
{
    public void Handle(PayStake pay, ActorContext context) => State = State.Coins > 0
        ? new PlayerState(State.Coins - 1, State.Stakes + 1)
        : throw new ActorRefusedException($"{context.Name} has no coins left.");

    public void Handle(Collect collect) => State = State with { Coins = State.Coins + collect.Coins };

    public PlayerState Handle(GetPlayer query) => State;
}
