using System.Text;
using Akka.Event;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Machine;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>A replica whose hash of results differs is taken out of service, so only real differences may count.</summary>
public sealed class ComparisonTests
{
    [Fact]
    public void Replicas_agree_although_the_order_of_a_dictionary_depends_on_when_its_actor_was_loaded()
    {
        ICommand[] commands = [new Put("a", 1), new Put("b", 2), new Take("a"), new Put("c", 3)];

        var (active, loaded) = (Apply<Basket>(commands), Apply<Basket>(commands, maxActive: 0));

        Assert.NotEqual(active.LastResult, loaded.LastResult);
        Assert.Equal(active.Hash, loaded.Hash);
    }

    [Fact]
    public void Replicas_agree_although_a_new_program_words_a_refusal_differently()
    {
        var (old, reworded) = (Apply<Basket>([new Take("a")]), Apply<NewBasket>([new Take("a")]));

        Assert.NotEqual(old.LastResult, reworded.LastResult);
        Assert.Equal(old.Hash, reworded.Hash);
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

    [Fact]
    public void Replicas_differ_if_only_one_refuses_a_command() =>
        Assert.NotEqual(Apply<Basket>([new Take("b")]).Hash, Apply<NewBasket>([new Take("b")]).Hash);

    private static (ulong Hash, byte[] LastResult) Apply<TActor>(ICommand[] commands, int maxActive = 10)
        where TActor : ReplicatedActor, new()
    {
        var catalog = new ReplicatedActorsOptions { Groups = 1 }.Add<TActor>().ToCatalog();
        var machine = new ActorStateMachine(catalog, maxActive, new RecentCommands(max: 0, () => default), (e, _) => throw e);
        var hashes = new ReplicaHashes(version: 1);
        var group = new GroupId("baskets");
        var calls = new CallGuard(new CallLimits(new NodeId("n1"), group, TimeSpan.Zero, "", []), null!, NoLogger.Instance);
        var state = new GroupState(machine, group, new ChangeLog(0), new StateMachineGuards(calls, hashes, TimeSpan.Zero));
        var (index, result) = (LogIndex.Zero, Array.Empty<byte>());
        foreach (var message in commands)
        {
            var command = catalog.NewCommand();
            command.Call = catalog.KindOf(typeof(TActor)).CallOf(catalog.Codec, "ann", message);
            var entry = new LogEntry(index = index.Next(), new Term(1), EntryKind.Command, command.ToByteArray());
            result = Assert.IsType<CommandApplied>(state.Apply(entry)).Result.ToArray();
        }

        hashes.OnApplied(index);
        return (hashes.At(index)!.Results, result);
    }

    internal sealed record Put(string Item, int Count) : ICommand<Contents>;

    internal sealed record Take(string Item) : ICommand;

    internal sealed class Contents
    {
        public Dictionary<string, int> Items { get; set; } = [];
    }

    internal sealed class Basket : ReplicatedActor<Contents>
    {
        public Contents Handle(Put put)
        {
            State.Items[put.Item] = put.Count;
            return State;
        }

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
