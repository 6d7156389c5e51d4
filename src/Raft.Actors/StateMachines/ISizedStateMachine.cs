namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine that knows its size, so that <c>raft.max-state-bytes</c> can limit it (docs/design/node.md). Over the quota,
/// the leader refuses the commands that need space.
/// </summary>
public interface ISizedStateMachine : IStateMachine
{
    /// <summary>
    /// The approximate size of the state in bytes. The node reads it after each batch of commands, so keep a running total.
    /// </summary>
    long StateBytes { get; }

    /// <summary>
    /// Returns whether the quota applies to a command; false for a deletion. The leader calls it on another thread, so it must
    /// look only at the command. If it throws, the command needs space.
    /// </summary>
    /// <param name="command">The command's bytes, which may be invalid.</param>
    bool NeedsSpace(ReadOnlyMemory<byte> command);
}
