using System.Globalization;
using Raft.Host.Hooks;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>The variables of the FastAPI service whose job <c>raft node</c> does, as other names of our own.</summary>
internal static class ServiceVariables
{
    private static readonly (string Name, string Own, bool IsMilliseconds)[] All =
    [
        ("SCRIPT_LEADER_PATH", RoleHookOptions.OnLeaderVariable, false),
        ("SCRIPT_FOLLOWER_PATH", RoleHookOptions.OnFollowerVariable, false),
        ("ELECTION_TIMEOUT_LOWER_MILLIS", VariableNames.All.ElectionTimeoutMin, true),
        ("ELECTION_TIMEOUT_UPPER_MILLIS", VariableNames.All.ElectionTimeoutMax, true),
        ("HEARTBEAT_REPEAT_MILLIS", VariableNames.All.HeartbeatInterval, true),
    ];

    /// <summary>Returns the same variables, in which our names have the values of these.</summary>
    /// <exception cref="BadVariableException">A value is invalid, or both names are set.</exception>
    public static Variables Apply(Variables given)
    {
        var values = new Dictionary<string, string?>();
        foreach (var (name, own, isMilliseconds) in All.Where(one => given[one.Name] is not null))
        {
            if (given[own] is not null) throw new BadVariableException($"{name} and {own} are both set. Set only one of them.");
            values[own] = isMilliseconds ? given.Parse(name, Duration) : given.Path(name);
        }

        return given.WithDefaults(values);
    }

    /// <summary>Returns a message with the names that were set, in the place of ours.</summary>
    public static string NameIn(string message, Func<string, string?> read) => All
        .Where(one => !string.IsNullOrWhiteSpace(read(one.Name)) && !message.Contains(one.Name, StringComparison.Ordinal))
        .Aggregate(message, (text, one) => text.Replace(one.Own, one.Name, StringComparison.Ordinal));

    private static string Duration(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var time) && time > 0
            ? string.Create(CultureInfo.InvariantCulture, $"{time}ms")
            : throw new FormatException($"'{text}' is not a number of milliseconds, such as 500.");
}
