using Raft.Actors.Configuration;

namespace Raft.Hosting.Settings;

/// <summary>The keys of the section <c>Raft</c>, for the advice of the doctor, the log and the API.</summary>
internal static class SectionNames
{
    private const string IssueTo = "--Raft:Data CA_FOLDER --Raft:IssueTo FOLDER";

    public static SettingNames All { get; } = new()
    {
        NodeId = "Raft:NodeId",
        Members = "Raft:Members",
        ElectionTimeoutMin = "Raft:ElectionTimeoutMin",
        ElectionTimeoutMax = "Raft:ElectionTimeoutMax",
        HeartbeatInterval = "Raft:HeartbeatInterval",
        Hosts = "Raft:Api:Hosts",
        Data = "Raft:Data",
        Database = "Raft:Postgres",
        JournalCluster = "Raft:JournalCluster",
        Certificates = "Raft:Certificates",
        Tls = "Raft:Certificates",
        SignLog = "Raft:SignLog",
        Secure = "Raft:Certificates",
        Issuer = "Raft:IssueTo",
        IssueCommand = static (cluster, _) =>
            $"YOUR_PROGRAM {(cluster == ServiceSettings.DefaultName ? "" : $"--Raft:Name {cluster} ")}{IssueTo}",
        OfKey = static key => $"Raft:{ServiceSettings.NameOf(key)}",
    };

    /// <param name="settings">The service's settings.</param>
    /// <param name="hasOwnTls">Whether the application calls <c>WithRaftTls</c> itself.</param>
    public static SettingNames Of(ServiceSettings settings, bool hasOwnTls)
    {
        var (names, inCode) = (settings.Discovery is null ? All : All with { Seeds = "Raft:Discovery" }, SettingNames.Default);
        return hasOwnTls ? names with { Certificates = inCode.Certificates, Tls = inCode.Tls, SignLog = inCode.SignLog } : names;
    }
}
