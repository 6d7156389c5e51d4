namespace Raft.Actors.Protocol;

/// <summary>
/// A signal that a process sends to the others at each heartbeat interval. It stands for the heartbeats of all groups that
/// hibernate: the leaders that this process had in them at the beginning of the epoch still lead. It is not answered.
/// </summary>
/// <param name="From">The node whose process sends it.</param>
/// <param name="Epoch">
/// A number that is new when the process starts, and when a node of it that leads or hibernates stops. No two processes have
/// the same.
/// </param>
internal sealed record ProcessSignal(NodeId From, long Epoch);
