namespace Raft.Actors.Protocol;

/// <summary>
/// A probe that the processes of a group's nodes send each other continuously, so that each knows whether its messages arrive. It
/// is not answered.
/// </summary>
/// <param name="From">The node whose process sends it.</param>
/// <param name="HearsNothing">Whether the sender has heard nothing from the receiver since its last probe.</param>
internal sealed record LinkProbe(NodeId From, bool HearsNothing)
{
    /// <summary>Whether the sender reads <see cref="RpcBatch.ClientMessages"/>.</summary>
    public bool TakesClientMessages { get; init; }

    /// <summary>The sender's release, such as 6 for 0.6; 0 up to 0.5.</summary>
    public int Release { get; init; }
}
