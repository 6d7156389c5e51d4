using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Raft.Actors.Tests.Reporting;

/// <summary>What an ActorSystem writes to the log of its service.</summary>
internal sealed class LogLines : ILoggerProvider, ILogger
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();
    private readonly List<string> _read = [];

    /// <summary>Waits until a line contains a text.</summary>
    /// <returns>All lines that were read so far.</returns>
    public async Task<IReadOnlyList<string>> UntilAsync(string text)
    {
        using var deadline = new CancellationTokenSource(Patience);
        try
        {
            while (!_read.Exists(line => line.Contains(text, StringComparison.Ordinal)))
                _read.Add(await _lines.Reader.ReadAsync(deadline.Token));
            return _read;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"'{text}' was not logged:\n{string.Join('\n', _read)}");
        }
    }

    public ILogger CreateLogger(string categoryName) => categoryName == "Akka.Actor.ActorSystem" ? this : NullLogger.Instance;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Writer.TryWrite(formatter(state, exception));

    public void Dispose()
    {
    }
}
