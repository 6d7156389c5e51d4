using Raft.Actors.Doctor;

namespace Raft.Host.Api;

/// <summary>The variables of the program, for the doctor's advice.</summary>
internal static class VariableNames
{
    public static SettingNames All { get; } = new()
    {
        NodeId = "RAFT_NODE_ID",
        Members = "RAFT_MEMBERS",
        ElectionTimeoutMin = "RAFT_ELECTION_TIMEOUT_MIN",
        ElectionTimeoutMax = "RAFT_ELECTION_TIMEOUT_MAX",
        HeartbeatInterval = "RAFT_HEARTBEAT_INTERVAL",
        MaxWatches = ApiEnvironment.MaxWatchesVariable,
        Seeds = "RAFT_SEED_NODES",
        Remote = "RAFT_REMOTE",
        Data = "RAFT_DATA",
        Certificates = "RAFT_CERTS",
        Insecure = "runs with RAFT_INSECURE: it listens on a network without TLS or without tokens",
        Secure = "RAFT_CERTS alone",
    };
}
