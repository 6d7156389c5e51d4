using Raft.Hosting.Tests.Hosts;

namespace Raft.Hosting.Tests.Desk;

public interface IHerald : IActor
{
    Task TellThroughClient();

    Task TellThroughContext();

    Task Hear();
}

public sealed class Herald : ReplicatedActor<int>, IHerald
{
    public async Task TellThroughClient() => Context.Tell(Context.Actors.Get<IHerald>("bob"), other => other.Hear());

    public async Task TellThroughContext() => Context.Tell(Context.Get<IHerald>("bob"), other => other.Hear());

    public async Task Hear() => State++;
}

public sealed class TellTests
{
    [Fact]
    public async Task A_handler_that_awaits_nothing_and_uses_the_client_is_told_to_use_the_context()
    {
        using var root = new TempFolder();
        await using var service = await Service.StartAsync(
            Service.Builder(root, "Development").UseRaft(raft => raft.AddActors(actors => actors.Add<Herald>())).Build());
        var ann = service.Actors.Get<IHerald>("ann");

        var failure = await Assert.ThrowsAsync<ActorFailedException>(ann.TellThroughClient);

        Assert.Matches("awaits nothing, so it can't call actors or use Context.Actors.*from Context.Get", failure.Message);
        await ann.TellThroughContext();
    }
}
