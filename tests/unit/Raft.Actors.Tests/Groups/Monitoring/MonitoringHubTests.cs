using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.TestKit;
using Raft.Actors.Configuration;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Serialization;
using Xunit;
using static Raft.Actors.Tests.Monitoring.MonitoringViews;

namespace Raft.Actors.Tests.Monitoring;

/// <summary>A real hub in virtual time; the test answers for the nodes, and DistributedPubSub is a probe.</summary>
public sealed class MonitoringHubTests : PatientTestKit
{
    private const string SystemConfig = """
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.scheduler.implementation = "Raft.Actors.Tests.Fixtures.VirtualTime, Raft.Actors.Tests"
        """;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Queue<TaskCompletionSource<IReadOnlyList<NodeView>>> _polls = new();
    private readonly RaftMonitor _monitor = new();
    private readonly TestProbe _mediator;
    private IActorRef _hub;

    public MonitoringHubTests()
        : base(ConfigurationFactory.ParseString(SystemConfig).WithFallback(RaftConfig.Reference))
    {
        _mediator = CreateTestProbe("mediator");
        _hub = Sys.ActorOf(Props.Create(() => new MonitoringHub(_mediator, _monitor, Group, _ => Poll())));
        _mediator.ExpectMsg<Subscribe>(s => Assert.Equal(MonitoringTopics.Nodes(Group), s.Topic));
        Pass(TimeSpan.Zero);
    }

    private NodeView Only => Assert.Single(_monitor.Current.Nodes);

    private IEnumerable<double?> Rates => _monitor.Current.Samples.Select(sample => sample.WritesPerSecond);

    [Fact]
    public void What_a_node_publishes_is_known_at_once()
    {
        Hear(Leads(N1, 7));

        Assert.Equal(RaftRole.Leader, Only.Status!.Role);
    }

    [Fact]
    public void A_node_that_publishes_nothing_is_polled_once_a_second()
    {
        Answer(ViewOf(Follows(N1, 7, N2)));
        Pass(Second);
        Answer(ViewOf(Leads(N1, 8)));

        Assert.Equal(new Term(8), Only.Status!.Term);
    }

    [Fact]
    public void An_answer_does_not_undo_what_was_published_after_the_poll()
    {
        Hear(Leads(N1, 8));
        Answer(ViewOf(Campaigns(N1, 8)));

        Assert.Equal(RaftRole.Leader, Only.Status!.Role);
    }

    [Fact]
    public void A_node_that_neither_answers_nor_publishes_is_unreachable()
    {
        Answer(ViewOf(Leads(N1, 7)));
        Pass(Second);
        Answer(Silent(N1));

        Assert.False(Only.IsReachable);
    }

    [Fact]
    public void A_node_that_publishes_is_reachable_whatever_becomes_of_the_poll()
    {
        Hear(Leads(N1, 7));
        Answer(Silent(N1));

        Assert.True(Only.IsReachable);
    }

    [Fact]
    public void Only_a_limited_number_of_unknown_names_is_accepted_between_two_polls()
    {
        for (var i = 0; i < 1000; i++) _hub.Tell(Leads(new NodeId($"stranger-{i}"), 7));
        Settle();
        Assert.InRange(_monitor.Current.Nodes.Count, 1, MonitoringHub.MaxUnpolled);

        Answer();
        Pass(Second);
        Answer(ViewOf(Leads(N1, 7)));

        Assert.Equal(N1, Only.Node.NodeId);
        Hear(Leads(N2, 8));
        Assert.Equal(2, _monitor.Current.Nodes.Count);
    }

    [Fact]
    public void The_activity_is_what_the_newest_leader_has_committed_between_two_polls()
    {
        Answer(HasCommitted(N1, 7, 0), HasCommitted(N2, 8, 5));
        Pass(Second);
        Answer(HasCommitted(N1, 7, 3), HasCommitted(N2, 8, 105));
        Pass(Second);
        Answer(HasCommitted(N2, 8, 105));

        Assert.Equal([null, 100.0, 0.0], Rates);
        Assert.InRange(_monitor.Current.Samples[1].CommitP99!.Value.TotalMilliseconds, 4, 4.5);
        Assert.Null(_monitor.Current.Samples[2].CommitP50);
    }

    [Fact]
    public void A_second_with_a_new_leader_or_none_or_one_that_counts_nothing_is_a_sample_without_numbers()
    {
        NodeView[] views = [HasCommitted(N1, 7, 5), HasCommitted(N1, 8, 9), Silent(N1), ViewOf(Leads(N2, 9))];

        foreach (var view in views.Append(views[^1]))
        {
            Answer(view);
            Pass(Second);
        }

        Assert.Equal([null, null, null, null, null], Rates);
    }

    [Fact]
    public void A_silent_follower_delays_each_poll_but_costs_no_sample()
    {
        for (var second = 0; second < 3; second++)
        {
            Pass(Second);
            Answer(HasCommitted(N1, 7, 10 * second), Silent(N2));
        }

        Assert.Equal([null, 10.0, 10.0], Rates);
    }

    [Fact]
    public async Task Nodes_learn_at_once_that_somebody_watches()
    {
        Answer(ViewOf(Leads(N1, 7)));
        Assert.False(Wanted().IsWatched);

        await using var reader = _monitor.WatchAsync().GetAsyncEnumerator();
        await reader.MoveNextAsync();
        _hub.Tell(MonitoringHub.Watched.Instance);

        Assert.True(Wanted().IsWatched);
    }

    [Fact]
    public async Task Nodes_that_cannot_publish_are_polled_more_often_while_somebody_watches_and_sampled_once_a_second()
    {
        var monitor = new RaftMonitor();
        _polls.Clear();
        _hub = Sys.ActorOf(Props.Create(() => new MonitoringHub(ActorRefs.Nobody, monitor, Group, _ => Poll())));
        Pass(TimeSpan.Zero);
        Answer(HasCommitted(N1, 7, 0));
        Pass(Second / 2);
        Assert.Empty(_polls);

        await using var reader = monitor.WatchAsync().GetAsyncEnumerator();
        await reader.MoveNextAsync();
        Pass(Second / 2);
        for (var poll = 0; poll <= 5; poll++)
        {
            Answer(HasCommitted(N1, 7, poll));
            Pass(Second / 5);
        }

        Assert.Equal([null, 0.0, 5.0], monitor.Current.Samples.Select(sample => sample.WritesPerSecond));
    }

    /// <summary>A leader whose commands took 4 ms each, as another process gets its status.</summary>
    private static NodeView HasCommitted(NodeId leader, long term, int commands)
    {
        var durations = new DurationHistogram();
        for (var i = 0; i < commands; i++) durations.Add(TimeSpan.FromMilliseconds(4));
        var status = Leads(leader, term) with { CommitDurations = durations.Read() };
        return ViewOf((NodeStatus)Bytes.RoundTrip(status));
    }

    private Task<IReadOnlyList<NodeView>> Poll()
    {
        var poll = new TaskCompletionSource<IReadOnlyList<NodeView>>();
        _polls.Enqueue(poll);
        return poll.Task;
    }

    private MonitoringRequested Wanted() => Assert.IsType<MonitoringRequested>(_mediator.ExpectMsg<Publish>().Message);

    private void Hear(object news)
    {
        _hub.Tell(news);
        Settle();
    }

    private void Answer(params NodeView[] views)
    {
        // Outside the test's synchronization context, the hub gets the answer before this method continues. Waiting for a task
        // could run it on this thread.
        var thread = new Thread(() => _polls.Dequeue().SetResult(views));
        thread.Start();
        thread.Join();
        Settle();
    }

    private void Pass(TimeSpan time)
    {
        Settle();
        ((TestScheduler)Sys.Scheduler).Advance(time);
        Settle();
    }

    /// <summary>The hub has handled all its messages.</summary>
    private void Settle() => _hub.Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(10)).Wait();
}
