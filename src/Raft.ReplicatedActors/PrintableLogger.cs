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

    /// <summary>An exception keeps the lines of its stacks, and also its type unless something must be escaped.</summary>
    private static Exception? Printable(Exception? thrown)
    {
        if (thrown is null || UserCode.OrDefault(() => Plain(thrown.ToString())) is not { } text) return thrown;
        var frames = UserCode.OrDefault(() => FramesOf(thrown).ToHashSet(StringComparer.Ordinal)) ?? [];
        bool IsOwn(string line) => line is "" or "   --- End of inner exception stack trace ---"
            || line.StartsWith(" ---> ", StringComparison.Ordinal) || frames.Contains(line.Split("<---")[0]);
        var printable = string.Concat(text.Split('\n').Select(
            (line, at) => at == 0 ? Readable.Printable(line)
                : IsOwn(line) ? "\n" + Readable.Printable(line)
                : Readable.Printable("\n" + line)));
        return printable == text ? thrown : new ActorFailedException(printable);
    }

    private static string Plain(string text) => text.ReplaceLineEndings("\n").Replace('\t', ' ');

    private static IEnumerable<string> FramesOf(Exception? thrown) => thrown is null ? []
        : Plain(thrown.StackTrace ?? "").Split('\n').Concat(thrown is AggregateException all
            ? all.InnerExceptions.SelectMany(FramesOf)
            : FramesOf(thrown.InnerException));
}
