using Microsoft.Extensions.Logging;
using Raft.Actors.Formatting;

namespace Raft.ReplicatedActors;

/// <summary>Escapes the users' text in what is logged. Providers write names and exceptions as they are.</summary>
internal sealed class PrintableLogger(ILogger inner) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!inner.IsEnabled(logLevel)) return;
        var (text, values) = (formatter(state, exception), state as IReadOnlyList<KeyValuePair<string, object?>> ?? []);
        List<KeyValuePair<string, object?>> printable =
            [.. values.Select(one => one.Value is string value ? new(one.Key, Readable.Printable(value)) : one)];
        exception = Printable(exception);
        inner.Log(logLevel, eventId, printable, exception, (_, _) => Readable.Printable(text));
    }

    /// <summary>An exception keeps its lines, and also its type unless something in them must be escaped.</summary>
    private static Exception? Printable(Exception? thrown)
    {
        var text = UserCode.OrDefault(() => thrown?.ToString().ReplaceLineEndings("\n").Replace('\t', ' '));
        var printable = string.Join('\n', text?.Split('\n').Select(Readable.Printable) ?? []);
        return text is null || printable == text ? thrown : new ActorFailedException(printable);
    }
}
