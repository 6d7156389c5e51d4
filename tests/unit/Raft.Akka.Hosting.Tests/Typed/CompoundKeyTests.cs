using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>Actors whose key is a Guid or a number with a text.</summary>
public sealed class CompoundKeyTests
{
    public interface IAisle : IActor<(long Store, string Area)>
    {
        Task<string> Describe();
    }

    public interface IVisit : IActor<(Guid, string)>
    {
        Task<IAisle> Enter(long store);
    }

    private static ActorSimulation Host => Simulate.Actors(actors => actors.Add<Aisle>().Add<Visit>().AddWorkflow<Tour>());

    [Fact]
    public void Both_parts_reach_the_actor_from_a_caller_a_handler_and_a_workflow() => Host.Test(async test =>
    {
        var aisle = await test.Actors.Get<IVisit>(Guid.Empty, "tea/green").Enter(-7);

        Assert.Equal(((-7L, "tea/green"), "-7/tea/green"), (aisle.GetKey(), aisle.GetName()));
        Assert.Equal("tea/green in -7, 1", await aisle.Describe());
        Assert.Equal("tea/green in -7, 2", await test.Actors.GetWorkflow<Tour>("t").RunAsync("tea/green"));
        Assert.Equal(" in -7, 1", await test.Actors.Get<IAisle>(-7, "").Describe());
    });

    [Fact]
    public void All_spellings_of_the_first_part_lead_to_one_actor_and_a_key_without_both_to_none() => Host.Test(test =>
    {
        Assert.Equal(test.Actors.Get<IAisle>(7, "Tea"), test.Actors.Get<IAisle>("+007/Tea"));
        Assert.Equal(test.Actors.Get<IVisit>(Guid.Empty, "a"), test.Actors.Get<IVisit>($"{Guid.Empty:N}/a"));
        Assert.All((string[])["7", "tea/7"], key => Assert.StartsWith(
            $"The key of IAisle is an integer, a slash and a text, and '{key}' is not.",
            Assert.Throws<ArgumentException>(() => test.Actors.Get<IAisle>(key)).Message,
            StringComparison.Ordinal));
        Assert.Throws<ArgumentException>(() => test.Actors.Get<IVisit>($"{Guid.Empty:N}/{new string('a', 220)}"));
        return Task.CompletedTask;
    });

    public sealed class Aisle : ReplicatedActor<int>, IAisle
    {
        public async Task<string> Describe() => $"{this.GetKey().Text} in {this.GetKey().Id}, {++State}";
    }

    public sealed class Visit : ReplicatedActor<int>, IVisit
    {
        public async Task<IAisle> Enter(long store) => Context.Get<IAisle>(store, this.GetKey().Text);
    }

    public sealed class Tour : Workflow<string, string>
    {
        protected override Task<string> Run(string area) => Get<IAisle>(-7, area).Describe();
    }
}
