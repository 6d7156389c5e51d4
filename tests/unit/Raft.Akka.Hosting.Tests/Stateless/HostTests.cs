using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Hosting.Tests.Stateless;

/// <summary>Stateless workers in real hosts, with their threads.</summary>
public sealed class HostTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TempFolder _root = new();
    private readonly Office _office = new();
    private readonly int _port = RaftProcess.FreePorts(2);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Without_a_leader_calls_that_compute_run_side_by_side_and_a_stop_disposes_of_their_objects()
    {
        using var both = new Barrier(2);
        _office.Job = (_, what, token) => Task.FromResult(both.SignalAndWait(Patience, token) ? what : "alone");
        await using (var node = await StartAsync("NodeId=n1", $"Members=n1=127.0.0.1:{_port},n2=127.0.0.1:{_port + 1}"))
        {
            var clerk = node.Actors.Get<IClerk>("a");

            Assert.Equal("ab", string.Concat(await Task.WhenAll(clerk.Run("a"), clerk.Run("b"))));
        }

        // The start has created one, to see that its services are there.
        Assert.Equal((3, 3), (_office.Created, _office.Disposed));
    }

    [Fact]
    public async Task Handlers_and_other_callers_share_a_pool_without_a_deadlock_and_operators_see_only_actors()
    {
        _office.Job = async (own, what, token) => what == ""
            ? $"{await own.Actors.Get<IClerk>("b").Work(TimeSpan.Zero, token)}"
            : await own.Actors.Get<IPurse>(what).Consult("");
        await using var node = await StartAsync();

        await Task.WhenAll(Enumerable.Range(0, 200).Select(i => node.Actors.Get<IClerk>("a").Run($"p{i % 2}")));

        Assert.Equal(100, await node.Actors.Get<IPurse>("p0").Read());
        var overview = await node.Get<ActorInspector>().GetOverviewAsync();
        Assert.Equal([nameof(Purse)], overview.Kinds.Select(kind => kind.Name));
    }

    [Fact]
    public async Task A_worker_that_blocks_its_thread_fails_its_call_at_the_time_limit()
    {
        var cancelled = new TaskCompletionSource<bool>();
        _office.Job = (_, what, token) => Task.FromResult($"{cancelled.TrySetResult(token.WaitHandle.WaitOne(Patience))}");
        await using var node = await StartAsync("Actors:HandlerTimeout=100ms");

        await Assert.ThrowsAsync<ActorFailedException>(() => node.Actors.Get<IClerk>("a").Run(""));

        Assert.True(await cancelled.Task);
    }

    [Fact]
    public async Task A_missing_service_stops_the_start()
    {
        var thrown = await Assert.ThrowsAsync<ActorDefinitionException>(
            () => Service.StartAsync(_root, raft => raft.AddActors(actors => actors.AddWorker<Clerk>())));

        Assert.StartsWith("Clerk can't be created: Unable to resolve service", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_runs_the_workers_whose_classes_it_has_and_says_so_of_the_others()
    {
        var contacts = $"Contacts=n1=127.0.0.1:{_port}";
        await using var node = await StartAsync("NodeId=n1", $"Members=n1=127.0.0.1:{_port}");
        await using var with = await StartAsync(contacts);
        await using var without = await Service.StartAsync(_root, configure: null, contacts);
        _office.Job = (own, _, _) => Task.FromResult(own.Actors == with.Actors ? "in the client" : "elsewhere");

        var clerk = await with.Actors.Get<IClerk>("a").Ask(with.Actors.Get<IPurse>("ann"));

        Assert.Equal((1, "in the client"), (await node.Actors.Get<IPurse>("ann").Read(), await clerk.Run("")));
        var listed = await Assert.ThrowsAsync<ActorDefinitionException>(
            () => with.Actors.ListAsync<IClerk>().CountAsync().AsTask());
        Assert.StartsWith("IClerk is a stateless worker, which has no messages", listed.Message, StringComparison.Ordinal);
        var lacking = await Assert.ThrowsAsync<ActorDefinitionException>(() => without.Actors.Get<IClerk>("a").Run(""));
        Assert.Equal(
            "IClerk is a stateless worker, which runs in its caller's process, and this client has only its interface: reference "
            + "the project of its class, or add that with AddWorker<…>().",
            lacking.Message);
    }

    [Fact]
    public async Task Its_calls_have_spans_and_metrics()
    {
        await using var node = await StartAsync("NodeId=measured");
        using var caller = new Activity("caller").Start();
        var (spans, outcomes) = (new ConcurrentQueue<Activity>(), new ConcurrentQueue<string>());
        using var tracer = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Raft.Akka",
            Sample = (ref options) => options.Parent.TraceId == caller.TraceId
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(tracer);
        using var meter = new MeterListener();
        meter.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "raft.actor.call.duration") self.EnableMeasurementEvents(instrument);
        };
        meter.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            if (tags is [{ Value: "measured" }, { Value: nameof(Clerk) }, _, var outcome]) outcomes.Enqueue($"{outcome.Value}");
        });
        meter.Start();

        await node.Actors.Get<IClerk>("a").Ask(node.Actors.Get<IPurse>("ann"));
        _office.Job = (_, what, _) => throw new ClosedException(what);
        Activity.Current = null;
        await Assert.ThrowsAsync<ClosedException>(() => node.Actors.Get<IClerk>("a").Run(""));

        var byId = spans.Where(span => span.TraceId == caller.TraceId).ToDictionary(span => span.SpanId);
        var inner = byId.Values.Single(span => span.DisplayName == "call Purse.Add");
        var (handle, call) = (byId[inner.ParentSpanId], byId[byId[inner.ParentSpanId].ParentSpanId]);
        Assert.Equal(("handle Clerk.Ask", "call Clerk.Ask"), (handle.DisplayName, call.DisplayName));
        Assert.Equal(caller.SpanId, call.ParentSpanId);
        Assert.Equal(["done", "failed"], outcomes);
    }

    private Task<Service> StartAsync(params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Services.AddSingleton(_office).AddSingleton(TimeProvider.System);
        return Service.StartAsync(builder
            .UseRaft(raft => raft.AddActors(actors => actors.AddWorker<Clerk>().Add<Purse>().PlaceBy<Purse>(_ => "all")))
            .Build());
    }
}
