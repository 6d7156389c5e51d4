using Akka.Event;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Storage;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>A node that applies what a leader has decided.</summary>
public sealed class FollowerTests : WorkerTests
{
    [Fact]
    public void A_decision_is_applied_although_an_operator_wants_it_skipped_because_later_ones_build_on_it()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        var group = new GroupId("bank-0");
        var skipped = CommandId.Of(Node.Log[^1], CommandId.SeedOf(group));
        Now(Get("ann").AskAsync(new Add(2)));
        var follower = NewFollower(CatalogOf(name => name));
        var limits = new CallLimits(new NodeId("n1"), group, TimeSpan.Zero, "", [skipped]);
        var (calls, hashes) = (new CallGuard(limits, null!, NoLogger.Instance), new ReplicaHashes(version: 1));
        var state = new GroupState(follower, group, new ChangeLog(0), new StateMachineGuards(calls, hashes, TimeSpan.Zero))
        {
            Skipping = follower.Capabilities.Skipping,
        };

        foreach (var entry in Node.Log) state.Apply(entry);

        Assert.False(state.HasSkipped);
        Assert.Equal(Bank.Machine.Actors.Single().Record.State.ToArray(), Assert.Single(follower.Actors).Record.State.ToArray());
    }

    [Fact]
    public void The_function_of_a_placement_runs_beside_the_log_and_still_finds_a_misplaced_actor()
    {
        Now(Get("ann").AskAsync(new Add(1)));
        Now(Get("bob").AskAsync(new Add(1)));
        var placed = new List<string>();
        var catalog = CatalogOf(name =>
        {
            placed.Add(name);
            return name == "ann" ? name : throw new FormatException();
        });
        var waiting = 0;
        var (follower, kind) = (NewFollower(catalog, change => waiting += change), catalog.Kinds.Single());

        foreach (var entry in Node.Log) follower.Apply(new CommandContext(entry.Index, entry.Term), entry.Command);

        Assert.Equal((2, 0, 2), (follower.Actors.Count(), placed.Count, waiting));
        Node.Run();
        Assert.Equal(0, waiting);
        Assert.StartsWith("Worker/bob is stored in group 0", kind.Misplaced, StringComparison.Ordinal);
    }

    private static ActorCatalog CatalogOf(Func<string, string> placement) =>
        new ReplicatedActorsOptions { Groups = 1 }.Add<Worker>().PlaceBy<Worker>(placement).ToCatalog();

    private ActorStateMachine NewFollower(ActorCatalog catalog, Action<int>? countUnchecked = null) => new(
        catalog,
        10,
        new RecentCommands(0, () => default),
        (e, _) => throw e,
        new ActorHost { Group = 0, Runner = Node, CountUnchecked = countUnchecked ?? (_ => { }) });
}
