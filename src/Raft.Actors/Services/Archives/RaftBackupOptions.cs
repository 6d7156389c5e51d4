using Raft.Actors.Configuration;

namespace Raft.Actors.Archives;

/// <summary>Where automatic backups go, and how long they stay (docs/operate/backup.md).</summary>
public sealed class RaftBackupOptions
{
    private const int MinKeyLength = 32;

    /// <summary>
    /// A folder that all nodes share, <c>s3://BUCKET/PREFIX</c> or <c>azblob://CONTAINER/PREFIX</c>. The last two need the
    /// package Raft.Actors.S3 or Raft.Actors.AzureBlobs. <c>off</c> ends the backups of a service that had some.
    /// </summary>
    public string? To { get; set; }

    /// <summary>Takes the place of <see cref="To"/>, for a client that you set up yourself, or another kind of storage.</summary>
    public IBackupStore? Store { get; set; }

    /// <summary>A random text of at least 32 characters that encrypts the backups. Without it they can't be restored.</summary>
    public string? Key { get; set; }

    /// <summary>The key before <see cref="Key"/>. It only reads, and lets the service change its key.</summary>
    public string? OldKey { get; set; }

    /// <summary>The time after which a service that has changed gets a new base; a day by default.</summary>
    public TimeSpan Every { get; set; } = TimeSpan.FromDays(1);

    /// <summary>How far back a restore reaches at least. Unless it is set, a longer one of the past holds, or 7 days.</summary>
    public TimeSpan Keep { get => NamedKeep ?? TimeSpan.FromDays(7); set => NamedKeep = value; }

    /// <summary>Whether a service whose members all start without data restores the newest point.</summary>
    public bool RestoreIfEmpty { get; set; }

    /// <inheritdoc cref="Layout.HistoryMark.IsOfNodeProgram"/>
    internal bool IsOfNodeProgram { get; set; }

    /// <summary>Null unless <see cref="Keep"/> was set.</summary>
    internal TimeSpan? NamedKeep { get; set; }

    /// <summary>A deployment that loses the setting must not prune months of backups.</summary>
    internal TimeSpan KeepOf(Layout.SegmentHeader header) =>
        NamedKeep ?? TimeSpan.FromMilliseconds(Math.Max(header.Keep, Keep.TotalMilliseconds));

    /// <exception cref="RaftConfigurationException">Another option needs backups.</exception>
    internal bool IsOff()
    {
        var isOff = BackupText.IsOff(To) && Store is null;
        return isOff && RestoreIfEmpty
            ? throw new RaftConfigurationException("The backups are off, so a node without data could not restore them.")
            : isOff;
    }

    /// <exception cref="RaftConfigurationException">An option is wrong.</exception>
    internal IBackupStore OpenStore()
    {
        static bool IsPlausible(TimeSpan time) => time >= TimeSpan.FromSeconds(1) && time <= TimeSpan.FromDays(36_500);
        var problem = string.IsNullOrWhiteSpace(To) == (Store is null) ? "Backups need either an address in To or a Store."
            : Key?.Trim().Length < MinKeyLength
                ? $"The key of the backups needs at least {MinKeyLength} random characters, as from: openssl rand -hex 32."
            : OldKey is not null && Key is null ? "The backups have an old key, and lack the new one."
            : !IsPlausible(Every) || !IsPlausible(Keep) ? "Every and Keep of the backups must be from a second to 100 years."
            : Keep < Every ? "Keep of the backups must not be shorter than Every."
            : null;
        return problem is null ? Store ?? BackupStores.Open(To!) : throw new RaftConfigurationException(problem);
    }
}
