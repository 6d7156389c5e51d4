using System.Buffers;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Backups;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Replicas of actors that differ when the last node is upgraded from db5aba17, and n1 leads.</summary>
public sealed class DifferingActorsTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly ActorCatalog Catalog = new ReplicatedActorsOptions { Groups = 1 }.Add<Payee>().ToCatalog();

    private readonly List<int> _replaced = [];

    [Theory]
    [InlineData("1 2 2", 2, "1", "")]
    [InlineData("1 2 2", 2, "1", "raft.comparison-version = 0")]
    [InlineData("1 1 2", 1, "2", "")]
    [InlineData("1 2 3", 1, "2 3", "")]
    public void The_majoritys_copy_wins_or_else_the_leaders_and_the_others_are_kept_and_no_alarm_remains(
        string copies, int winner, string kept, string settings)
    {
        var options = new ScenarioOptions { HasElectionTimers = true, Settings = settings, StateMachine = NewMachine };
        using var cluster = new SimulatedCluster(3, seed: 1, options).Start();
        var machines = cluster.AllowFaultyStateMachines();
        foreach (var (node, copy) in Nodes.Zip(copies.Split(' '))) Store(machines.Of(node), copy[0] - '0');
        cluster.Run(TimeSpan.FromMilliseconds(500));

        cluster.Elect("n1");
        cluster.Run(TimeSpan.FromSeconds(5));

        Assert.All(Nodes, node => Assert.Equal(
            (winner, null),
            (NumberIn(((ActorStateMachine)machines.Of(node)).Actors.Single().Record), machines.StatusOf(node).DivergenceAlarm)));
        Assert.Equal(kept, string.Join(' ', _replaced.Order()));
    }

    private static void Store(IStateMachine machine, int number)
    {
        var command = Catalog.NewCommand();
        command.Call = Catalog.KindOf(typeof(Payee)).CallOf(Catalog.Codec, "ann", new Take(number));
        machine.Apply(new CommandContext(LogIndex.Zero), command.ToByteArray());
    }

    private static int NumberIn(ActorRecord record) =>
        Catalog.Codec.Read<Ledger>(new ReadOnlySequence<byte>(record.State)).Payments.Single();

    private ActorStateMachine NewMachine() => new(
        Catalog,
        maxActive: 0,
        new RecentCommands(max: 0, () => default),
        (e, _) => throw e,
        new ActorHost { OnReplaced = copies => _replaced.AddRange(copies.Select(copy => NumberIn(copy.Record))) });
}
