using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class ResultTests
{
    public interface IShelter : IActor
    {
        Task<Animal> Adopt(bool isDog);
    }

    [Fact]
    public void A_result_that_would_arrive_as_its_base_type_fails_the_command() => Simulate
        .Actors(actors => actors.Add<Shelter>()).Test(async test =>
        {
            var shelter = test.Actors.Get<IShelter>("a");

            var failed = await Assert.ThrowsAsync<ActorFailedException>(() => shelter.Adopt(isDog: true));

            Assert.Contains("JsonDerivedType", failed.Message, StringComparison.Ordinal);
            Assert.Equal(new Animal(1), await shelter.Adopt(isDog: false));
        });

    public record Animal(int Number);

    public sealed record Dog(int Number, string Breed) : Animal(Number);

    public sealed class Shelter : ReplicatedActor<int>, IShelter
    {
        public async Task<Animal> Adopt(bool isDog) => isDog ? new Dog(++State, "collie") : new Animal(++State);
    }
}
