using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Hosting.Settings;

/// <summary>Refuses what was meant as a setting of the service, but is outside its section and would be ignored.</summary>
internal static class StraySettings
{
    /// <summary>The variables of the <c>raft</c> program for what is not a key of <c>raft</c>.</summary>
    private static readonly (string Variable, string Key)[] Named = [("RAFT_DATA", "Data"), ("RAFT_SIGN_LOG", "SignLog")];

    /// <exception cref="RaftConfigurationException">One is set, and the section lacks its counterpart.</exception>
    public static void RequireNoVariables(IConfiguration configuration)
    {
        var read = new SectionReader(configuration, ServiceSettings.Section);
        var keys = Setting.All.Where(setting => setting.Key != "raft.group")
            .Select(setting => (Variable: Setting.VariableOf(setting.Key), Key: ServiceSettings.NameOf(setting.Key)));
        foreach (var (variable, key) in keys.Concat(Named))
        {
            if (!string.IsNullOrWhiteSpace(configuration[variable]) && read.List(key).Length == 0)
                throw new RaftConfigurationException(
                    $"{variable} is a variable of the raft program, which a service does not read. Set "
                    + $"Raft__{key.Replace(":", "__", StringComparison.Ordinal)} instead.");
        }
    }

    /// <exception cref="RaftConfigurationException">The shell has split a list of nodes at its spaces.</exception>
    public static void RequireWholeLists(IReadOnlyList<string> arguments)
    {
        for (var at = 0; at < arguments.Count; at++)
        {
            var option = arguments[at].TrimStart('-', '/').Split('=', 2);
            var next = at + (option.Length == 2 ? 1 : 2);
            if (option[0].ToUpperInvariant() is "RAFT:MEMBERS" or "RAFT:CONTACTS" && next < arguments.Count
                && IsMember(arguments[next]))
                throw new RaftConfigurationException(
                    $"{option[0]} ends before '{arguments[next]}'. Write the list with commas and without spaces.");
        }
    }

    private static bool IsMember(string argument) => argument == "," || (argument is [not ('-' or '/'), ..]
        && argument.Trim(',').Split('=') is [var name, var address] && NameRule.IsValid(name)
        && !name.Equals("urls", StringComparison.OrdinalIgnoreCase) && ushort.TryParse(address.Split(':')[^1], out _)
        && address.Contains(':', StringComparison.Ordinal));
}
