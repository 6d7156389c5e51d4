using System.Collections;
using System.Text.RegularExpressions;
using Raft.Actors.Configuration;

namespace Raft.Programs.Configuration;

/// <summary>Reads the <c>RAFT_*</c> variables of a process, among them those that all programs share.</summary>
/// <param name="read">Returns the value of a variable; null if it is not set.</param>
/// <param name="warn">Receives a sentence for each value that works, but may have been meant differently.</param>
internal sealed partial class Variables(Func<string, string?> read, Action<string>? warn = null)
{
    private readonly HashSet<string> _warnings = [];

    /// <summary>Whether values are taken as they are, because a library reads the same variables by itself.</summary>
    public bool AreVerbatim { get; init; }

    /// <summary>Returns the value of a variable without the white space around it; null if it is not set or empty.</summary>
    /// <exception cref="BadVariableException">It is in quotes.</exception>
    public string? this[string variable] => (AreVerbatim ? read(variable) : read(variable)?.Trim()) switch
    {
        null or "" => null,
        var value => TypedText.IsQuoted(value) ? throw new BadVariableException($"{variable} {TypedText.InQuotes}") : value,
    };

    /// <summary>Returns the value of a variable as it is; null if it is not set or empty.</summary>
    public string? Verbatim(string variable) => read(variable) is { Length: > 0 } value ? value : null;

    /// <summary>Returns whether a variable is set, but has no value.</summary>
    public bool IsEmpty(string variable) => read(variable) is not null && this[variable] is null;

    /// <summary>Reads the path of a file or a folder; null if it is not set.</summary>
    /// <exception cref="BadVariableException">A shell should have expanded it.</exception>
    public string? Path(string variable) => Verbatim(variable) is { } text ? Parse(variable, text, TypedText.PlainPath) : null;

    /// <summary>Reads a text for people, to which quotes belong; null if it is not set.</summary>
    /// <exception cref="BadVariableException">The value does not parse.</exception>
    public string? Text(string variable, Func<string, string> parse) =>
        Verbatim(variable)?.TrimEnd('\r') is { Length: > 0 } text ? Parse(variable, text, parse) : null;

    /// <summary>Returns the names of this process's variables in which .NET has replaced bytes that are not UTF-8.</summary>
    public static IEnumerable<string> NotUtf8() =>
        from DictionaryEntry variable in Environment.GetEnvironmentVariables()
        where $"{variable.Key}{variable.Value}".Contains('\uFFFD', StringComparison.Ordinal)
        select (string)variable.Key;

    /// <exception cref="BadVariableException">A program that this process starts would inherit replaced bytes.</exception>
    public static void RequireUtf8(string program)
    {
        if (NotUtf8().FirstOrDefault() is { } name)
            throw new BadVariableException($"{name} is not valid UTF-8, so {program} can't get it. Convert it, or unset it.");
    }

    /// <summary>Reports a doubt about a value, once.</summary>
    public void Warn(string warning)
    {
        if (_warnings.Add(warning)) warn?.Invoke(warning);
    }

    /// <summary>Returns the same variables, with values for some that are not set.</summary>
    public Variables WithDefaults(IReadOnlyDictionary<string, string?> values) =>
        new(variable => values.GetValueOrDefault(variable) ?? read(variable), Warn);

    /// <summary>Reads <c>RAFT_CLUSTER</c>: the name of the ActorSystem, the same in all processes of a cluster.</summary>
    /// <exception cref="BadVariableException">It is not a valid name of an ActorSystem.</exception>
    public string Cluster() => this["RAFT_CLUSTER"] is not { } name ? "raft"
        : SystemName().IsMatch(name) ? name
        : throw new BadVariableException($"RAFT_CLUSTER is '{name}'. Use 1 to 64 letters, digits, dashes and underscores.");

    /// <summary>
    /// The variable for the format of the log. It applies to the whole process, with or without an ActorSystem.
    /// </summary>
    public const string LogFormat = "RAFT_LOG_FORMAT";

    /// <summary>Reads <c>RAFT_LOG_LEVEL</c> as HOCON; empty if it is not set.</summary>
    /// <exception cref="BadVariableException">The level, or the format in <see cref="LogFormat"/>, does not exist.</exception>
    public string LogLevel() => this[LogFormat]?.ToLowerInvariant() is { } format and not ("text" or "json")
        ? throw new BadVariableException($"{LogFormat} is '{format}'; it must be text or json.")
        : this["RAFT_LOG_LEVEL"] is not { } level ? "" : level.ToLowerInvariant() switch
        {
            "debug" or "info" or "warning" or "error" => $"akka.loglevel = {level.ToUpperInvariant()}\n",
            _ => throw new BadVariableException($"RAFT_LOG_LEVEL is '{level}'; it must be debug, info, warning or error."),
        };

    /// <summary>Whether the format of the log is JSON instead of text.</summary>
    public static bool IsJson(string? format) => string.Equals(format?.Trim(), "json", StringComparison.OrdinalIgnoreCase);

    /// <summary>Reads a variable that is 1 or 0; null if it is not set.</summary>
    /// <exception cref="BadVariableException">It is neither.</exception>
    public bool? Flag(string variable) => Parse<bool?>(variable, text => FlagText.Parse(text));

    /// <summary>Parses the value of a variable; the default of its type if it is not set.</summary>
    /// <exception cref="BadVariableException">The value does not parse.</exception>
    public T? Parse<T>(string variable, Func<string, T> parse) =>
        this[variable] is { } text ? Parse(variable, text, parse) : default;

    private static T Parse<T>(string variable, string text, Func<string, T> parse) =>
        UserInput.Parse(() => parse(text), e => new BadVariableException($"{variable}: {e.Message}", e));

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9_-]{0,63}\z")]
    private static partial Regex SystemName();
}
