using System.Text;
using Akka.Event;
using Google.Protobuf;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>A replica whose hash of results differs is taken out of service, so only real differences may count.</summary>
public sealed class ComparisonTests
{
    /// <summary>The version upgrade compares their states instead, and mends them.</summary>
    [Fact]
    public void Replicas_whose_programs_answer_differently_before_the_upgrade_stay_in_service()
    {
        var (old, mended) = (Apply<Basket>(new Take("b")), Apply<NewBasket>(new Take("b")));

        Assert.NotEqual(old.Result, mended.Result);
        Assert.Equal(old.Hash, mended.Hash);
    }

    [Theory]
    [InlineData("""{"a":1,"b":2}""", """{"b":2,"a":1}""", true)]
    [InlineData("""[{"tags":["x","y"]},7]""", """[7,{"tags":["y","x"]}]""", true)]
    [InlineData("""{"a":1,"b":2}""", """{"a":2,"b":1}""", false)]
    [InlineData("[1,1,2]", "[1,2,2]", false)]
    [InlineData("[]", "{}", false)]
    [InlineData("1,2", "2,1", false)]
    public void Only_the_order_within_JSON_makes_no_difference(string one, string other, bool isSame)
    {
        static ulong HashOf(string result) => ResultHash.Of(Encoding.UTF8.GetBytes(result), new LogIndex(1));

        Assert.Equal(isSame, HashOf(one) == HashOf(other));
    }

    private static (ulong Hash, byte[] Result) Apply<TActor>(ICommand message)
        where TActor : ReplicatedActor, new()
    {
        var catalog = new ReplicatedActorsOptions { Groups = 1 }.Add<TActor>().ToCatalog();
        var machine = new ActorStateMachine(catalog, 10, new RecentCommands(max: 0, () => default), (e, _) => throw e);
        var hashes = new ReplicaHashes(version: 1);
        var group = new GroupId("baskets");
        var calls = new CallGuard(new CallLimits(new NodeId("n1"), group, TimeSpan.Zero, "", []), null!, NoLogger.Instance);
        var state = new GroupState(machine, group, new ChangeLog(0), new StateMachineGuards(calls, hashes, TimeSpan.Zero));
        var (index, command) = (new LogIndex(1), catalog.NewCommand());
        command.Call = catalog.KindOf(typeof(TActor)).CallOf(catalog.Codec, "ann", message);
        var entry = new LogEntry(index, new Term(1), EntryKind.Command, command.ToByteArray());
        var result = Assert.IsType<CommandApplied>(state.Apply(entry)).Result.ToArray();
        hashes.OnApplied(index);
        return (hashes.At(index)!.Results, result);
    }

    internal sealed record Take(string Item) : ICommand;

    internal sealed class Contents
    {
        public Dictionary<string, int> Items { get; set; } = [];
    }

    internal sealed class Basket : ReplicatedActor<Contents>
    {
        public void Handle(Take take)
        {
            if (!State.Items.Remove(take.Item)) throw new ActorRefusedException("No such item.");
        }
    }

    [StoredName(nameof(Basket))]
    internal sealed class NewBasket : ReplicatedActor<Contents>
    {
        public void Handle(Take take)
        {
            if (take.Item == "a") throw new ActorRefusedException("The basket does not have that item.");
        }
    }
}
