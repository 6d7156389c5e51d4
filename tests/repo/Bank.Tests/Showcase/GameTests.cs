using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Raft.Simulation.Workloads;
using Showcase.Game;
using Xunit;

namespace Showcase.Tests;

public sealed class GameTests
{
    private readonly ActorSimulation _game = Simulate.Actors(actors => actors.AddGame().Groups = 1);

    [Fact]
    public void A_timer_counts_down_and_a_reminder_returns_the_stakes() => _game.Test(async test =>
    {
        var match = await StartAsync(test.Actors);

        await test.AdvanceAsync(TimeSpan.FromSeconds(59));
        Assert.Equal((9, 9), await CoinsAsync(test.Actors));
        var ticks = await match.WatchAsync<Countdown>(EventPosition.Oldest).Take(3).ToArrayAsync();
        await test.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.Equal([58, 57, 56], ticks.Select(tick => tick.Event.Seconds));
        Assert.Equal((10, 10), await CoinsAsync(test.Actors));
    });

    [Fact]
    public void The_player_who_guesses_the_number_gets_both_stakes() => _game.Test(async test =>
    {
        var match = await StartAsync(test.Actors);
        await Assert.ThrowsAsync<ActorRefusedException>(() => match.Guess("eu/carl", 1));

        var answer = "higher";
        for (var number = 0; number <= 100 && answer == "higher"; number++) answer = await match.Guess("eu/bob", number);
        await test.SettleAsync();

        Assert.Equal("right", answer);
        Assert.Equal((9, 11), await CoinsAsync(test.Actors));
    });

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void No_fault_separates_a_stake_from_its_seat()
    {
        var failures = _game
            .With(options => options with { Nodes = 3, Duration = TimeSpan.FromSeconds(5) })
            .Calls(random => random.Next(3) == 0
                ? ActorCall.To<ILobby>("eu", lobby => lobby.Join($"p{random.Next(3)}"))
                : ActorCall.To<IMatch>(
                    $"eu/{random.Next(1, 4)}", match => match.Guess($"eu/p{random.Next(3)}", random.Next(1, 101))))
            .Always(states => Stakes(states) == Seats(states) ? null : "a stake has no seat, or a seat no stake")
            .AtTheEnd(states => Seats(states) > 2 ? null : "hardly anybody has played")
            .Run(new SeedRange(1, 1));

        Assert.All(failures, Assert.Fail);
    }

    private static async Task<IMatch> StartAsync(IActorClient actors)
    {
        var lobby = actors.Get<ILobby>("eu");
        await lobby.Join("ann");
        return actors.Get<IMatch>($"eu/{await lobby.Join("bob")}");
    }

    private static async Task<(int Ann, int Bob)> CoinsAsync(IActorClient actors) =>
        ((await actors.Get<IPlayer>("eu/ann").GetPlayer()).Coins, (await actors.Get<IPlayer>("eu/bob").GetPlayer()).Coins);

    private static int Stakes(ActorStates states) => states.Of<Player, PlayerState>().Values.Sum(player => player.Stakes);

    private static int Seats(ActorStates states) =>
        states.Of<Lobby, LobbyState>().Values.Sum(lobby => (2 * lobby.Started) + (lobby.Waiting is null ? 0 : 1));
}
