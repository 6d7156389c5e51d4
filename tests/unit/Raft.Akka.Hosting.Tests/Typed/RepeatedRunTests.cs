using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class RepeatedRunTests
{
    private const int Games = 12;

    public interface IPlayer : IActor
    {
        Task<string> CreateGame();
    }

    public interface ILobby : IActor
    {
        Task Add(string game);

        [ReadOnly]
        Task<List<string>> List();
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void A_method_that_runs_again_on_a_new_leader_gets_the_same_ids_and_numbers() => Simulate
        .Actors(actors => actors.Add<Player>().Add<Lobby>().Groups = 2).WithFailovers(new SeedRange(1, 6)).Test(async test =>
        {
            var created = new List<string>();
            for (var i = 0; i < Games; i++) created.Add(await test.Actors.Get<IPlayer>($"p{i % 3}").CreateGame());

            Assert.Equal(created, await test.Actors.Get<ILobby>("all").List());
            Assert.Equal(Games, created.Distinct().Count());
        });

    public sealed class Player : ReplicatedActor<int>, IPlayer
    {
        public async Task<string> CreateGame()
        {
            var game = $"{Context.NewGuid()} {Context.Random.Next()}";
            await Context.Get<ILobby>("all").Add(game);
            State++;
            return game;
        }
    }

    public sealed class Lobby : ReplicatedActor<List<string>>, ILobby
    {
        public async Task Add(string game) => State.Add(game);

        public async Task<List<string>> List() => State;
    }
}
