using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Data.Sqlite;

namespace Bank.Tests.Backups;

/// <summary>
/// Kills a restored node between the renumbering of its state stores and the journal's record of that. A signal from outside
/// would miss those milliseconds, so the journal hangs once the first base is loaded.
/// </summary>
internal sealed class CrashAtStart : IDisposable
{
    public const string Argument = "--Crash=true", LastWords = "Crashing with a hung journal.";

    private static readonly TimeSpan Hang = TimeSpan.FromSeconds(3);

    private readonly MeterListener _listener = new();

    public CrashAtStart(string folder)
    {
        var crash = new Lazy<Task>(() => CrashAsync(folder));
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "raft.snapshot.duration") listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            if (tags.ToArray().Any(tag => tag.Value is "actors-0" or "actors-1")) _ = crash.Value;
        });
        _listener.Start();
    }

    public void Dispose() => _listener.Dispose();

    private static async Task CrashAsync(string folder)
    {
        await using var journal = new SqliteConnection($"Data Source={Path.Combine(folder, "journal.db")}");
        await journal.OpenAsync();
        await using var writeLock = await journal.BeginTransactionAsync();
        await Task.Delay(Hang);
        Console.WriteLine(LastWords);
        Process.GetCurrentProcess().Kill();
    }
}
