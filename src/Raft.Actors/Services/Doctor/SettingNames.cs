namespace Raft.Actors.Doctor;

/// <summary>What the advice calls the settings. The defaults are for a service; a program may have variables instead.</summary>
internal sealed record SettingNames
{
    public static SettingNames OfService { get; } = new();

    public string NodeId { get; init; } = "RaftOptions.NodeId";

    public string Members { get; init; } = "RaftOptions.Members";

    public string ElectionTimeoutMin { get; init; } = "RaftOptions.ElectionTimeoutMin";

    public string ElectionTimeoutMax { get; init; } = "RaftOptions.ElectionTimeoutMax";

    public string HeartbeatInterval { get; init; } = "RaftOptions.HeartbeatInterval";

    public string MaxWatches { get; init; } = "RaftEndpointOptions.MaxWatches";

    public string Hosts { get; init; } = "RaftEndpointOptions.Hosts";

    public string Seeds { get; init; } = "akka.cluster.seed-nodes";

    public string Remote { get; init; } = "Akka.Remote address";

    public string Data { get; init; } = "journal folder";

    public string Certificates { get; init; } = "folder of WithRaftTls";

    /// <summary>How a process runs that strangers can reach, as the end of a sentence about it.</summary>
    public string Insecure { get; init; } = "listens on a network without TLS";

    /// <summary>What to start such a process with.</summary>
    public string Secure { get; init; } = "WithRaftTls";
}
