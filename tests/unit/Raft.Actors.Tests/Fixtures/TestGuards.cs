using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Integrity;
using Raft.Actors.Tests.Configuration;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>The guards of a state machine outside a node, with a scheduler that the test runs and a log that it reads.</summary>
internal sealed class TestGuards : LoggingAdapterBase, IActionScheduler
{
    private readonly Queue<Action> _scheduled = new();

    public TestGuards(string settings = "")
        : base(SemanticLogMessageFormatter.Instance)
    {
        var own = TestSettings.With(settings);
        Integrity = new NodeIntegrity(own.Attach(own.Attached with { Debugging = new Debugging(() => IsDebugged) }), this, this);
        Integrity.Guards.Calls.Stacks = _ => Task.FromResult<IReadOnlyList<string>>(["   at Machine.Apply"]);
    }

    public NodeIntegrity Integrity { get; }

    /// <summary>What was logged, as <c>level: text</c>.</summary>
    public List<string> Lines { get; } = [];

    public bool IsDebugged { get; set; }

    public bool IsIdle => _scheduled.Count == 0;

    public override bool IsDebugEnabled => false;

    public override bool IsInfoEnabled => true;

    public override bool IsWarningEnabled => true;

    public override bool IsErrorEnabled => true;

    /// <summary>Runs so many scheduled actions, or as many as there are.</summary>
    public void RunScheduled(int count)
    {
        while (count-- > 0 && _scheduled.TryDequeue(out var action)) action();
    }

    public void ScheduleOnce(TimeSpan delay, Action action) => _scheduled.Enqueue(action);

    public void ScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) => ScheduleOnce(delay, action);

    public void ScheduleOnce(TimeSpan delay, Akka.Dispatch.IRunnable action) => ScheduleOnce(delay, action.Run);

    public void ScheduleOnce(TimeSpan delay, Akka.Dispatch.IRunnable action, ICancelable cancelable) =>
        ScheduleOnce(delay, action.Run);

    public void ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action) => throw new NotSupportedException();

    public void ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        throw new NotSupportedException();

    public void ScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Akka.Dispatch.IRunnable action) =>
        throw new NotSupportedException();

    public void ScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Akka.Dispatch.IRunnable action, ICancelable cancelable) =>
        throw new NotSupportedException();

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
        Lines.Add($"{logLevel}: {message}");
}
