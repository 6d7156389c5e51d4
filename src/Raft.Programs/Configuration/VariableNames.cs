using Raft.Actors.Configuration;

namespace Raft.Programs.Configuration;

/// <summary>The variables of the programs, for the advice of the doctor and the log.</summary>
internal static class VariableNames
{
    public const string MaxWatches = "RAFT_HTTP_MAX_WATCHES";

    public static SettingNames All { get; } = new()
    {
        NodeId = "RAFT_NODE_ID",
        Members = "RAFT_MEMBERS",
        ElectionTimeoutMin = "RAFT_ELECTION_TIMEOUT_MIN",
        ElectionTimeoutMax = "RAFT_ELECTION_TIMEOUT_MAX",
        HeartbeatInterval = "RAFT_HEARTBEAT_INTERVAL",
        MaxWatches = MaxWatches,
        Seeds = "RAFT_SEED_NODES",
        Remote = "RAFT_REMOTE",
        Addresses = "its RAFT_REMOTE, and RAFT_SEED_NODES here",
        Data = "RAFT_DATA",
        Certificates = "RAFT_CERTS",
        SignLog = "RAFT_SIGN_LOG=1 and RAFT_CERTS",
        Insecure = "runs with RAFT_INSECURE: it listens on a network without TLS or without tokens",
        Secure = "RAFT_CERTS alone",
    };
}
