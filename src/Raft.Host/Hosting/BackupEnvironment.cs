using Raft.Actors.Archives;
using Raft.Actors.Configuration;
using Raft.Programs.Configuration;

namespace Raft.Host.Hosting;

/// <summary>Reads the variables of the automatic backups.</summary>
internal static class BackupEnvironment
{
    private const string To = "RAFT_BACKUP_TO";
    private const string Key = "RAFT_BACKUP_KEY";
    private const string OldKey = "RAFT_BACKUP_OLD_KEY";
    private const string RestoreIfEmpty = "RAFT_BACKUP_RESTORE_IF_EMPTY";

    /// <summary>Returns the options with which a command reads an address.</summary>
    public static RaftBackupOptions ForReading(string address, Variables variables) =>
        new() { To = address, Key = variables[Key], OldKey = variables[OldKey] };

    /// <returns>What sets the options of a node; null if it has no automatic backups.</returns>
    /// <exception cref="BadVariableException">A value is missing or invalid. The message names the variable.</exception>
    public static Action<RaftBackupOptions>? Read(Variables variables, string dataFolder)
    {
        TimeSpan? Duration(string name) => variables.Parse<TimeSpan?>(name, text => BackupText.Duration(text));
        var (every, keep) = (Duration("RAFT_BACKUP_EVERY"), Duration("RAFT_BACKUP_KEEP"));
        var (to, key, restores) = (AddressIn(variables, dataFolder), variables[Key], variables.Flag(RestoreIfEmpty) ?? false);
        if ((to is null || BackupText.IsOff(to)) && restores)
            throw new BadVariableException($"{RestoreIfEmpty} needs {To}, or a node without data would start empty.");
        if (to is null) return null;
        if (BackupText.IsOff(to)) return backup => backup.To = to;
        if (variables.IsEmpty(Key))
            throw new BadVariableException($"{Key} is empty, so backups would not be encrypted. Give it a value, or unset it.");
        Require(To, new RaftBackupOptions { To = to });
        if ((key ?? variables[OldKey]) is not null) Require(Key, ForReading(to, variables));
        var times = new RaftBackupOptions { To = to };
        (times.Every, times.Keep) = (every ?? times.Every, keep ?? times.Keep);
        Require("RAFT_BACKUP_KEEP", times);
        return backup =>
        {
            (backup.To, backup.Key, backup.RestoreIfEmpty, backup.IsOfNodeProgram) = (to, key, restores, true);
            (backup.Every, backup.NamedKeep, backup.OldKey) = (times.Every, keep, variables[OldKey]);
        };
    }

    private static string? AddressIn(Variables variables, string dataFolder)
    {
        if (variables[To] is not { } address || !BackupText.IsFolder(address)) return variables[To];
        if (address.ToLowerInvariant() is "false" or "no" or "none" or "null" or "0" or "true" or "yes" or "on" or "1")
            throw new BadVariableException($"{To} is '{address}'. Write off for no backups, or ./{address} for a folder.");
        var folder = Path.GetFullPath(variables.Path(To)!);
        return BackupText.WhyNotIn(folder, dataFolder) is { } why ? throw new BadVariableException($"{To} {why}") : folder;
    }

    /// <summary>The ActorSystem would refuse the options only after the data folder has been created.</summary>
    private static void Require(string variable, RaftBackupOptions options)
    {
        try
        {
            (options.OpenStore() as IDisposable)?.Dispose();
        }
        catch (RaftConfigurationException e)
        {
            throw new BadVariableException($"{variable}: {e.Message}", e);
        }
    }
}
