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

    /// <summary>An exception keeps the lines of its stack, and also its type unless something must be escaped.</summary>
    private static Exception? Printable(Exception? thrown)
    {
        var text = UserCode.OrDefault(() => thrown?.ToString().ReplaceLineEndings("\n").Replace('\t', ' '));
        var lines = UserCode.OrDefault(() => WithMessagesOf(thrown, text)?.Split('\n'));
        var printable = string.Join('\n', lines?.Select(Readable.Printable) ?? []);
        return lines is null || printable == text ? thrown : new ActorFailedException(printable);
    }

    /// <summary>A message may quote a user's text, so it stays on one line.</summary>
    private static string? WithMessagesOf(Exception? thrown, string? text)
    {
        if (thrown?.Message.ReplaceLineEndings("\n").Replace('\t', ' ') is { } message && message.Contains('\n'))
            text = text?.Replace(message, Readable.Printable(message), StringComparison.Ordinal);
        if (thrown is AggregateException all)
            return all.InnerExceptions.Aggregate(text, (rest, one) => WithMessagesOf(one, rest));
        return thrown is null ? text : WithMessagesOf(thrown.InnerException, text);
    }
}
