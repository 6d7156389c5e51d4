using Microsoft.Extensions.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Hosting.Settings;

/// <summary>Refuses what was meant as a setting of the service, but is outside its section and would be ignored.</summary>
internal static class StraySettings
{
    /// <summary>The keys that <c>raft</c> lacks, and without which a service would be open or store elsewhere.</summary>
    private static readonly string[] OfService = ["Data", "SignLog", "Postgres", "Api:Token", "Api:Path"];

    /// <summary>Without these, a node would take another place than it was meant to.</summary>
    private static readonly string[] OfIdentity = ["NodeId", "Members", "BootstrapExpect", "ClusterId", "JournalCluster"];

    /// <summary>Without these, a service would have no backups, or begin empty beside them.</summary>
    private static readonly string[] OfBackups = ["Backup:To", "Backup:RestoreIfEmpty"];

    /// <exception cref="RaftConfigurationException">One is set that a service must not do without.</exception>
    public static void RequireNoVariables(IConfiguration configuration)
    {
        foreach (var stray in Find(configuration, [.. OfService, .. OfIdentity, .. OfBackups]))
            throw new RaftConfigurationException(stray);
    }

    /// <summary>Beside a service without backups, the key may be meant for <c>raft restore</c>.</summary>
    /// <exception cref="RaftConfigurationException">The service would make its backups without the key.</exception>
    public static void RequireNoBackupKey(IConfiguration configuration)
    {
        if (new SectionReader(configuration, ServiceSettings.Section).Text("Backup:To") is null) return;
        foreach (var stray in Find(configuration, ["Backup:Key"])) throw new RaftConfigurationException(stray);
    }

    /// <summary>Returns a warning for each that is set. A variable may be meant for <c>raft</c> in the same shell.</summary>
    public static IEnumerable<string> Warnings(IConfiguration configuration) => Find(
        configuration,
        Setting.All.Where(setting => setting.Key != "raft.group").Select(setting => ServiceSettings.NameOf(setting.Key))
            .Concat([.. OfBackups, "Backup:Key", "Backup:OldKey", "Backup:Every", "Backup:Keep"]));

    /// <exception cref="RaftConfigurationException">One lacks its value, or the shell has split a list.</exception>
    public static void RequireWholeOptions(IReadOnlyList<string> arguments)
    {
        if (arguments is [.., var last] && last.StartsWith("--Raft:", StringComparison.OrdinalIgnoreCase) && !last.Contains('='))
            throw new RaftConfigurationException($"{last} has no value. Add one, such as true for a switch.");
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

    private static IEnumerable<string> Find(IConfiguration configuration, IEnumerable<string> keys)
    {
        var read = new SectionReader(configuration, ServiceSettings.Section);
        var named = keys.ToLookup(key => LettersOf(ServiceSettings.Section + key));
        return from outside in configuration.GetChildren()
               from key in named[LettersOf(outside.Key)].Take(1)
               where !string.IsNullOrWhiteSpace(outside.Value) && read.List(key).Length == 0
               select $"A service does not read {outside.Key}. Set Raft:{key}, or the variable "
                   + $"Raft__{key.Replace(":", "__", StringComparison.Ordinal)}, instead.";
    }

    private static string LettersOf(string key) => string.Concat(key.Where(char.IsLetterOrDigit)).ToUpperInvariant();

    private static bool IsMember(string argument) => argument == "," || (argument is [not ('-' or '/'), ..]
        && argument.Trim(',').Split('=') is [var name, var address] && NameRule.IsValid(name)
        && !name.Equals("urls", StringComparison.OrdinalIgnoreCase) && ushort.TryParse(address.Split(':')[^1], out _)
        && address.Contains(':', StringComparison.Ordinal));
}
