using System.Collections.ObjectModel;
using Akka.Event;

namespace Raft.Programs.Logging;

/// <summary>A message of Akka as Microsoft.Extensions.Logging has messages: values by name, template, and text.</summary>
internal sealed class AkkaLogState(LogEvent log, KeyValuePair<string, object?>[] values)
    : ReadOnlyCollection<KeyValuePair<string, object?>>(values)
{
    /// <summary>Under which name loggers look for the template.</summary>
    public const string Template = "{OriginalFormat}";

    private readonly string _text = log.Message?.ToString() ?? "";

    /// <summary>When it was logged, which may be a while before the logger gets it.</summary>
    public DateTimeOffset Time { get; } = new(DateTime.SpecifyKind(log.Timestamp, DateTimeKind.Utc));

    /// <summary>The state of an event; a message without a template has no values.</summary>
    public static AkkaLogState Of(LogEvent log)
    {
        if (log.Message is not LogMessage) return new AkkaLogState(log, []);
        var values = log.TryGetProperties(out var properties) && properties is not null
            ? properties.Select(p => new KeyValuePair<string, object?>(p.Key, p.Value))
            : [];
        return new AkkaLogState(log, [.. values, new(Template, log.GetTemplate())]);
    }

    /// <summary>The message with its values.</summary>
    public override string ToString() => _text;
}
