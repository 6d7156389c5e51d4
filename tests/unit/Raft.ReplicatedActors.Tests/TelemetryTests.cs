using System.Diagnostics;
using System.Diagnostics.Metrics;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>The metrics and spans of calls. Other tests run at the same time, so each test recognises its own.</summary>
public sealed class TelemetryTests
{
    [Fact]
    public async Task A_call_is_measured_by_kind_and_outcome_and_without_the_actors_name()
    {
        var measured = new List<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "raft.actor.call.duration") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) =>
        {
            var text = string.Join(' ', tags.ToArray().Select(tag => tag.Value));
            if (!text.StartsWith("measured ", StringComparison.Ordinal)) return;
            lock (measured) measured.Add(text);
        });
        listener.Start();
        using var bank = new Bank(group: "measured");
        using var metrics = new ProcessMetrics();
        bank.Calls.Publish(metrics);

        await bank["ann"].AskAsync(new Deposit(5));
        await bank.BalanceOfAsync("ann");
        await Assert.ThrowsAsync<ActorRefusedException>(() => bank["ann"].AskAsync(new Deposit(0)));

        Assert.Equal(
            ["measured n1 Account command done", "measured n1 Account query done", "measured n1 Account command refused"],
            measured);
    }

    [Fact]
    public async Task A_call_has_a_span_below_that_of_its_caller()
    {
        var ended = new List<Activity>();
        using var caller = new Activity("caller");
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.Name,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span =>
            {
                if (span.TraceId == caller.TraceId) ended.Add(span);
            },
        };
        ActivitySource.AddActivityListener(listener);
        using var bank = new Bank();
        caller.Start();

        await bank["ann"].AskAsync(new Deposit(5));
        await Assert.ThrowsAsync<ActorRefusedException>(() => bank["ann"].AskAsync(new Deposit(0)));

        Assert.Equal([ActivityStatusCode.Unset, ActivityStatusCode.Error], ended.Select(span => span.Status));
        Assert.All(ended, span =>
        {
            Assert.Equal((caller.SpanId, "raft.actor.call"), (span.ParentSpanId, span.OperationName));
            Assert.Equal("Account", span.GetTagItem("raft.actor.kind"));
            Assert.Equal("Deposit", span.GetTagItem("raft.actor.message"));
        });
        Assert.Same(caller, Activity.Current);
    }
}
