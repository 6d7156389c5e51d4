using Raft.Actors.Configuration;

namespace Raft.Actors.Sql;

/// <summary>What a journal needs of the process that opens it. The defaults are those of a service.</summary>
internal sealed record JournalHost
{
    /// <summary>Logs what the journal does.</summary>
    public Action<string> Info { get; init; } = static _ => { };

    /// <summary>Logs a warning.</summary>
    public Action<string> Warn { get; init; } = static _ => { };

    /// <summary>Whether a failed sync ends the process; see <see cref="JournalHealth.OnFailedSync"/>.</summary>
    public bool EndsAfterFailedSync { get; init; }

    /// <summary>Runs the timer by which a journal is checked.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Where the user names the database, for advice.</summary>
    public string ConnectionSetting { get; init; } = SettingNames.Default.Database;

    /// <summary>Where the user names the cluster in the database, for advice.</summary>
    public string ClusterSetting { get; init; } = SettingNames.Default.JournalCluster;
}
