using Raft.Actors.Protocol;
using Raft.Actors.Replication;

namespace Raft.Actors.State;

/// <summary>Lets a handler control the leader's heartbeats.</summary>
internal interface IHeartbeats
{
    /// <summary>Sends a follower a heartbeat of the newest round at once.</summary>
    void SendHeartbeat(NodeId id, Progress progress);

    void StartHeartbeatTimer();

    void StopHeartbeatTimer();
}
