using System.Buffers;
using System.Text;
using Raft.Actors.Delivery;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A backup of several groups holds their effects back, so that their snapshots fit together.</summary>
public sealed class HeldEffectsTests
{
    private static readonly HoldEffects Hold = new("backup", Milliseconds: 1000);

    private readonly List<string> _begun = [];
    private readonly TaskCompletionSource _receiver = new();

    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void No_effect_is_delivered_or_removed_until_the_hold_of_a_dead_holder_ends(long seed)
    {
        using var cluster = Start(seed);
        cluster.Propose("n1", "a").ExpectDone();
        cluster.TellSupervisors("n1", Hold);

        cluster.Propose("n1", "b").ExpectDone();
        _receiver.SetResult();
        cluster.Run(TimeSpan.FromMilliseconds(500));

        Assert.Equal(["a"], _begun);
        cluster.ExpectCommit("n1", 3);
        cluster.Run(TimeSpan.FromSeconds(1));
        Assert.Equal(["a", "b"], _begun);
        cluster.ExpectCommit("n1", 5);
    }

    /// <summary>That is why the holder checks at the end that the same nodes still lead.</summary>
    [Theory]
    [ClassData(typeof(ScheduleSeeds))]
    public void A_new_leader_knows_no_hold_and_delivers_what_was_held(long seed)
    {
        using var cluster = Start(seed);
        cluster.TellSupervisors("n1", Hold);
        cluster.Propose("n1", "a").ExpectDone();
        Assert.Empty(_begun);

        Elect(cluster, "n2");

        Assert.Equal(["a"], _begun);
    }

    private SimulatedCluster Start(long seed)
    {
        var options = new ScenarioOptions { StateMachine = () => new Emitting(), Settings = "raft.heartbeat-interval = 50ms" };
        var cluster = Paper.Cluster(3, seed, options).Start();
        cluster.TellSupervisors("n1 n2 n3", new DeliverEffects((effect, _) =>
        {
            _begun.Add(Encoding.UTF8.GetString(effect.Payload.Span));
            return _receiver.Task;
        }));
        Elect(cluster, "n1");
        return cluster;
    }

    /// <summary>A new leader asks for effects again after a heartbeat interval.</summary>
    private static void Elect(SimulatedCluster cluster, string node)
    {
        cluster.Elect(node);
        cluster.Run(TimeSpan.FromMilliseconds(100));
    }

    private sealed class Emitting : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            context.Emit(command);
            return command;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => query;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }
}
