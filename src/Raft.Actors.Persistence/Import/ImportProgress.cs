using System.Globalization;
using Akka.Actor;
using Akka.Event;

namespace Raft.Actors.Persistence.Import;

/// <summary>Logs how far an import is, by a timer, so that a step that stands still shows too. Thread-safe.</summary>
internal sealed class ImportProgress : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly IScheduler _scheduler;
    private readonly ICancelable _timer;
    private volatile Step? _step;

    public ImportProgress(IScheduler scheduler, ILoggingAdapter log)
    {
        _scheduler = scheduler;
        _timer = scheduler.Advanced.ScheduleRepeatedlyCancelable(Interval, Interval, () =>
        {
            if (_step is { } step)
                log.Info("The import has {Progress}", Describe(step.Verb, step.Done, step.Total, step.Noun, Now - step.Began));
        });
    }

    private TimeSpan Now => _scheduler.MonotonicClock;

    /// <summary>Returns a text such as "copied 5,000 of 20,000 events, and needs about 30 s for the rest".</summary>
    public static string Describe(string verb, long done, long total, string noun, TimeSpan elapsed)
    {
        if (done >= total) return string.Create(CultureInfo.InvariantCulture, $"{verb} {done:#,0} {noun}");
        var share = string.Create(CultureInfo.InvariantCulture, $"{verb} {done:#,0} of {total:#,0} {noun}");
        if (done == 0) return share;
        var seconds = Math.Ceiling(elapsed.TotalSeconds * (total - done) / done);
        var (number, unit) = seconds < 120 ? (seconds, "s") : seconds < 7200 ? (seconds / 60, "min") : (seconds / 3600, "h");
        return string.Create(CultureInfo.InvariantCulture, $"{share}, and needs about {number:0} {unit} for the rest");
    }

    /// <param name="verb">What the step does, in the past tense.</param>
    /// <param name="total">How many it will count; 0 if that is unknown.</param>
    /// <param name="noun">What it counts.</param>
    public void Begin(string verb, long total, string noun) => _step = new Step(verb, total, noun, Now);

    public void Add(long count) => _step?.Add(count);

    public void End() => _step = null;

    public void Dispose() => _timer.Cancel();

    private sealed record Step(string Verb, long Total, string Noun, TimeSpan Began)
    {
        private long _done;

        public long Done => Interlocked.Read(ref _done);

        public void Add(long count) => Interlocked.Add(ref _done, count);
    }
}
