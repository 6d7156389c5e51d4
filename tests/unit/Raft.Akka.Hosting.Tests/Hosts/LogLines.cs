using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>Keeps what an application logs, each line as <c>CATEGORY: TEXT</c>.</summary>
internal sealed class LogLines : ILoggerProvider
{
    private readonly ConcurrentQueue<string> _lines = [];

    public IEnumerable<string> All => _lines;

    /// <summary>Waits for a line with a text, and returns it.</summary>
    public async Task<string> WithAsync(string text)
    {
        bool HasText(string line) => line.Contains(text, StringComparison.Ordinal);
        await Eventually.TrueAsync(() => Task.FromResult(_lines.Any(HasText)));
        return _lines.First(HasText);
    }

    public ILogger CreateLogger(string categoryName) => new Logger(_lines, categoryName);

    public void Dispose()
    {
        // The test reads the lines after the host has ended.
    }

    private sealed class Logger(ConcurrentQueue<string> lines, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Enqueue($"{category}: {formatter(state, exception)}");
    }
}
