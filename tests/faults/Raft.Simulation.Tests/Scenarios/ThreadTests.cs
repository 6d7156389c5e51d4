using Raft.Actors.Protocol;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>A scenario belongs to one thread at a time.</summary>
public sealed class ThreadTests
{
    [Fact]
    public void A_scenario_does_the_same_if_each_verb_has_another_thread() =>
        Assert.Equal(Story(verb => verb()), Story(verb => Assert.Null(InAnotherThread(verb))));

    [Fact]
    public void A_second_thread_is_refused_while_a_verb_runs()
    {
        using var cluster = new SimulatedCluster().Start();
        Exception? refusal = null;
        cluster.Drop<RequestVote>(where: _ => (refusal = InAnotherThread(() => cluster.Crash("n1"))) is null);
        cluster.Elect("n1");
        Assert.Contains("thread", Assert.IsType<InvalidOperationException>(refusal).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_that_has_ended_cannot_reach_the_next_one()
    {
        var ended = new SimulatedCluster().Start();
        ended.Dispose();
        using var next = new SimulatedCluster().Start();
        ended.Dispose();
        Assert.Throws<ObjectDisposedException>(() => ended.Elect("n1"));
        next.Elect("n1");
    }

    private static string Story(Action<Action> run)
    {
        using var cluster = new SimulatedCluster();
        run(() => cluster.Start());
        run(() => cluster.Elect("n1"));
        run(() => cluster.Propose("c1", "a").ExpectDone());
        run(() => cluster.Restart("n2"));
        run(() => cluster.Heartbeat("n1"));
        run(cluster.ExpectConverged);
        var story = string.Join('\n', cluster.ToTrace("story").Events.Select(e => $"{e.At} {e.GetType().Name}"));
        run(cluster.Dispose);
        return story;
    }

    private static Exception? InAnotherThread(Action verb)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(verb));
        thread.Start();
        thread.Join();
        return failure;
    }
}
