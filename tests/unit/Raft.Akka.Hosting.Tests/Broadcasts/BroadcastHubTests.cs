using System.Globalization;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;

namespace Raft.Hosting.Tests.Broadcasts;

/// <summary>The sessions between processes, under faults.</summary>
public sealed class BroadcastHubTests
{
    private static readonly string[] All = ["n1", "n2", "n3", "c1", "c2"];

    private readonly HubNetwork _net = new();

    [Fact]
    public void A_message_crosses_the_network_once_for_a_process_with_many_watchers_and_not_for_one_without()
    {
        _net["n3"].Watch("other");
        var readers = Enumerable.Range(0, 1000).Select(_ => _net["n2"].Watch("a")).ToArray();
        _net.Sent.Clear();

        _net["n1"].Say("a", "hello");
        _net.Settle();

        Assert.Equal(["n2"], _net.Sent.SelectMany(one => one.Frame.Load?.Messages.Select(_ => one.To) ?? []));
        Assert.All(readers, reader => Assert.Equal(["hello"], _net["n2"].Read(reader)));
        Assert.Equal(0, _net["n2"].Hub.Feeds.Bytes);
    }

    [Fact]
    public void Ten_thousand_names_start_and_end_in_a_few_frames_and_leave_nothing_behind()
    {
        var watches = Enumerable.Range(0, 10_000).Select(i => _net["c1"].Hub.Watch($"connection {i}")).ToArray();
        _net.Settle();
        Assert.All(watches, watch => Assert.True(watch.Placed.IsCompletedSuccessfully));
        foreach (var (reader, _) in watches) _net["c1"].Hub.Unwatch(reader);
        _net.Settle();
        Assert.InRange(_net.Sent.Count, 1, 300);

        _net.Advance(seconds: 80);

        Assert.All(All, name => Assert.False(_net[name].Hub.IsActive));
        Assert.All(All.SelectMany(name => _net[name].Hub.Limits), limit => Assert.Equal(0, limit.Used));
    }

    [Theory]
    [InlineData("n1")]
    [InlineData("c1")]
    public void A_watch_is_in_place_only_when_all_nodes_know_of_it(string watcher)
    {
        _net[watcher].Watch("first");
        _net.Stalled.UnionWith([("n1", "n2"), ("n3", "n2"), ("n2", "n1"), ("n2", "n3")]);

        var placed = _net[watcher].Hub.Watch("a").Placed;
        var second = _net[watcher].Hub.Watch("a").Placed;
        _net.Advance(seconds: 1);
        Assert.False(placed.IsCompleted || second.IsCompleted);
        _net.Stalled.Clear();
        _net.Settle();

        Assert.True(placed.IsCompletedSuccessfully && second.IsCompletedSuccessfully);
    }

    [Fact]
    public void Watches_wait_for_a_dead_node_until_it_is_silent_and_not_at_all_for_one_that_has_stopped()
    {
        _net.Loses = (from, to) => from == "n3" || to == "n3";
        var placed = _net["n1"].Hub.Watch("a").Placed;
        _net.Advance(seconds: 3);
        Assert.True(placed.IsCompletedSuccessfully);

        _net["n2"].Hub.Stop();
        _net.Settle();

        _net["n1"].Watch("b");
    }

    [Fact]
    public void A_process_that_takes_nothing_holds_a_limited_buffer_delays_nobody_and_learns_what_it_has_lost()
    {
        var (stalled, healthy) = (_net["n2"].Watch("a"), _net["n3"].Watch("a"));
        _net.Stalled.Add(("n1", "n2"));

        for (var i = 0; i < 100; i++)
        {
            _net["n1"].Say("a", new string('x', 100_000));
            _net.Settle();
            Assert.Single(_net["n3"].Read(healthy));
        }

        Assert.InRange(_net["n1"].Heap[HeapHolder.Pages], 4_000_000, 4 << 20);
        Assert.Equal(58, _net["n1"].Hub.Dropped);
        _net.Stalled.Clear();
        _net.Settle();
        Assert.Equal(100, _net["n2"].Read(stalled).Count + _net["n2"].Hub.Feeds.LostBy(stalled));
    }

    [Fact]
    public void A_full_process_drops_its_oldest_messages_and_refuses_further_names()
    {
        var node = new HubNetwork(heapBytes: 32 << 20)["n1"];
        var slow = Enumerable.Range(0, 20).Select(i => node.Watch($"{i}")).ToArray();

        for (var i = 0; i < 20; i++) node.Say($"{i}", new string('x', 100_000));

        Assert.Equal([.. Enumerable.Repeat(1L, 18), 0, 0], slow.Select(node.Hub.Feeds.LostBy));
        Assert.Throws<OverloadedException>(() => Enumerable.Range(20, 20_000).Select(i => node.Hub.Watch($"{i}")).ToArray());
        node.Watch("0");
    }

    [Fact]
    public void A_message_that_a_later_leader_has_overtaken_is_lost()
    {
        var reader = _net["n3"].Watch("a");
        _net.Stalled.Add(("n1", "n3"));

        _net["n1"].Say("a", "old", term: 1);
        _net["n2"].Say("a", "new", term: 2);
        _net.Settle();
        _net.Stalled.Clear();
        _net.Settle();

        Assert.Equal(["new"], _net["n3"].Read(reader));
        Assert.Equal(1, _net["n3"].Hub.Feeds.LostBy(reader));
    }

    [Fact]
    public void A_client_that_changes_its_node_gets_no_message_twice()
    {
        _net.Loses = (from, to) => from == "c1" && to != "n1";
        var reader = _net["c1"].Watch("a");
        _net["n2"].Watch("a");
        _net.Stalled.Add(("n3", "n2"));
        _net["n3"].Say("a", "once");
        _net.Settle();

        _net.Loses = (from, to) => from == "c1" && to != "n2";
        _net.Advance(seconds: 5);
        _net.Stalled.Clear();
        _net["n3"].Say("a", "next");
        _net.Settle();

        Assert.Equal(["once", "next"], _net["c1"].Read(reader));
    }

    [Fact]
    public async Task A_client_without_a_node_says_whether_its_message_may_have_left()
    {
        _net["c1"].Watch("a");
        _net.Loses = (_, to) => to == "c1";

        var first = _net["c1"].Say("a", "taken");
        _net.Advance(seconds: 4);
        var (second, placed) = (_net["c1"].Say("a", "kept"), _net["c1"].Hub.Watch("b").Placed);
        _net.Advance(seconds: 10);

        Assert.True(first.IsCompleted && second.IsCompleted && placed.IsCompleted);
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => first);
        await Assert.ThrowsAsync<RaftUnavailableException>(() => second);
        await Assert.ThrowsAsync<RaftUnavailableException>(() => placed);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void Under_random_faults_no_message_comes_twice_or_out_of_order_and_afterwards_all_arrive()
    {
        for (var seed = 1; seed <= 40; seed++)
        {
            var (net, random, count) = (new HubNetwork(), new Random(seed), 0);
            var readers = All.ToDictionary(name => name, name => net[name].Watch("a"));
            string Any() => All[random.Next(All.Length)];
            for (var step = 0; step < 300; step++)
            {
                var (one, loss) = (Any(), random.Next(4) * 0.15);
                switch (random.Next(30))
                {
                    case 0: net.Loses = (_, _) => random.NextDouble() < loss; break;
                    case 1: net.Loses = (from, to) => from == one || to == one; break;
                    case < 6: net.Stalled.Add((one, Any())); break;
                    case 6: net.Stalled.Clear(); break;
                    case 7 when one is "n1" or "n2": readers[one] = net.Restart(one).Hub.Watch("a").Reader; break;
                    case < 14: net.Advance(random.Next(4)); break;
                    default: net[one].Say("a", $"{one}/{net[one].Id} {++count}"); break;
                }
            }

            net.Loses = (_, _) => false;
            net.Stalled.Clear();
            net.Advance(seconds: 5);
            foreach (var bySender in All.SelectMany(name => net[name].Read(readers[name]).GroupBy(text => text.Split(' ')[0])))
            {
                int[] numbers = [.. bySender.Select(text => int.Parse(text.Split(' ')[1], CultureInfo.InvariantCulture))];
                Assert.True(numbers.Order().Distinct().SequenceEqual(numbers), $"Seed {seed}: {string.Join(", ", bySender)}");
            }

            foreach (var name in All) net[name].Say("a", name);
            net.Settle();
            Assert.All(All, name => Assert.Equal(All.Order(), net[name].Read(readers[name]).Order()));
        }
    }
}
