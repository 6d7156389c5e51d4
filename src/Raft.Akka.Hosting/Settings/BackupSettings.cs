using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;

namespace Raft.Hosting.Settings;

/// <summary>The section <c>Raft:Backup</c>.</summary>
/// <param name="read">The section <c>Raft</c>.</param>
/// <param name="root">The folder at which relative paths begin.</param>
internal sealed class BackupSettings(SectionReader read, string root)
{
    private const string To = "Backup:To";
    private const string Key = "Backup:Key";

    private readonly string? _to = read.Text(To) is { } to && BackupText.IsFolder(to) ? read.Folder(To, root) : read.Text(To);
    private readonly string? _key = read.Text(Key);
    private readonly string? _oldKey = read.Text("Backup:OldKey");
    private readonly TimeSpan? _every = read.Value("Backup:Every", BackupText.DurationRule, BackupText.Duration);
    private readonly TimeSpan? _keep = read.Value("Backup:Keep", BackupText.DurationRule, BackupText.Duration);
    private readonly bool _restoresIfEmpty = read.Flag("Backup:RestoreIfEmpty") ?? false;

    /// <summary>The full path of the address; null if that is no folder.</summary>
    public string? Folder => _to is not null && BackupText.IsFolder(_to) ? _to : null;

    /// <summary>Whether the folder was given as an absolute path.</summary>
    public bool IsAbsolute => read.IsAbsolute(To);

    /// <exception cref="RaftConfigurationException">The settings don't fit together, or to the data folder.</exception>
    public void Check(string data)
    {
        if (_to is null && _restoresIfEmpty)
            throw read.Wrong("Backup:RestoreIfEmpty", $"needs Raft:{To}, or a node without data would start empty.");
        if (Folder is not null && BackupText.WhyNotIn(Folder, data) is { } why) throw read.Wrong(To, why);
        if (_to is not null && read.IsEmpty(Key))
            throw read.Wrong(Key, "is empty, so the backups would not be encrypted. Give it a value, or remove it.");
    }

    /// <exception cref="RaftConfigurationException">The address or the key is wrong.</exception>
    public void AddTo(AkkaConfigurationBuilder akka)
    {
        if (_to is null) return;
        akka.WithRaftBackup(backup =>
        {
            (backup.To, backup.Key, backup.OldKey, backup.RestoreIfEmpty) = (_to, _key, _oldKey, _restoresIfEmpty);
            (backup.Every, backup.NamedKeep) = (_every ?? backup.Every, _keep);
        });
    }
}
