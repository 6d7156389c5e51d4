using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>What a service's spans, log scopes and counters say about calls.</summary>
public sealed partial class CallTelemetryTests : IDisposable
{
    private const string Name = "ann@example.org";

    private readonly TempFolder _root = new();

    public interface IPatient : IActor
    {
        Task Admit();

        Task Refer();

        Task Fail();

        Task Deny();
    }

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, $" {Name}")]
    public async Task Spans_and_log_scopes_have_kind_and_method_and_the_name_only_with_the_setting(bool hasNames, string name)
    {
        using var caller = new Activity("caller");
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Raft.Akka",
            Sample = (ref options) => options.Parent.TraceId == caller.TraceId
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        using var log = new ScopedLines();
        await using var service = await StartAsync(hasNames ? ["Actors:NamesInTelemetry=true"] : []);
        service.Get<ILoggerFactory>().AddProvider(log);
        var patient = service.Actors.Get<IPatient>(Name);
        await patient.Admit();

        caller.Start();
        ActivitySource.AddActivityListener(listener);
        await patient.Refer();
        await Assert.ThrowsAsync<ActorRefusedException>(patient.Deny);

        Assert.Equal([$"Patient Admit{name}", $"Patient Refer{name}"], log.Scopes);
        var ofActors = spans.Where(span => span.TraceId == caller.TraceId && span.GetTagItem("raft.actor.kind") is not null);
        Assert.Equal(
            from span in (string[])["call Patient.Deny", "call Patient.Refer", "handle Patient.Deny", "handle Patient.Refer"]
            select span + name,
            ofActors.Select(span => $"{span.DisplayName} {span.GetTagItem("raft.actor.name")}".Trim()).Order());
        Assert.Equal(hasNames, spans.Any(span => span.StatusDescription?.Contains(Name, StringComparison.Ordinal) == true));
    }

    [Fact]
    public async Task The_counter_of_failed_calls_is_zero_before_the_first_one()
    {
        await using var service = await StartAsync("NodeId=counted");
        var counts = new List<long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "raft.actor.call.failures") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
        {
            if (tags is [{ Value: "counted" }, { Value: nameof(Patient) }]) counts.Add(count);
        });
        listener.Start();

        listener.RecordObservableInstruments();
        await Assert.ThrowsAsync<ActorFailedException>(service.Actors.Get<IPatient>(Name).Fail);
        listener.RecordObservableInstruments();

        Assert.Equal([0, 1], counts);
    }

    private Task<Service> StartAsync(params string[] settings) =>
        Service.StartAsync(_root, raft => raft.AddActors(actors => actors.Add<Patient>()), settings);

    public sealed partial class Patient(ILogger<Patient> log) : ReplicatedActor<int>, IPatient
    {
        public Task Admit()
        {
            Works(log);
            return Task.CompletedTask;
        }

        public async Task Refer()
        {
            await Task.Yield();
            Works(log);
        }

        public Task Fail() => throw new InvalidOperationException();

        public Task Deny() => throw new ActorRefusedException($"{Context.Name} is unwell.");

        [LoggerMessage(LogLevel.Critical, "It works.")]
        private static partial void Works(ILogger log);
    }

    /// <summary>Keeps the values in the scopes of each line of the actor.</summary>
    private sealed class ScopedLines : ILoggerProvider, ISupportExternalScope, ILogger
    {
        private IExternalScopeProvider _scopes = null!;

        public ConcurrentQueue<string> Scopes { get; } = [];

        public void SetScopeProvider(IExternalScopeProvider scopeProvider) => _scopes = scopeProvider;

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Critical;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var values = new List<KeyValuePair<string, object?>>();
            _scopes.ForEachScope((scope, all) => all.AddRange(scope as IEnumerable<KeyValuePair<string, object?>> ?? []), values);
            var own = values.Where(value => value.Key.StartsWith("Actor", StringComparison.Ordinal));
            if (IsEnabled(logLevel)) Scopes.Enqueue(string.Join(' ', own.Select(value => value.Value)));
        }

        public void Dispose()
        {
            // The test reads the lines itself.
        }
    }
}
