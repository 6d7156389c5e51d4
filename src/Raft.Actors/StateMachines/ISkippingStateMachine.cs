namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine that recognises repetitions by itself, and so must learn of a command that an operator has had skipped.
/// </summary>
internal interface ISkippingStateMachine : IStateMachine
{
    /// <summary>Whether the next command can be skipped. It depends on the log alone, so all nodes agree.</summary>
    bool CanSkip { get; }

    /// <summary>Takes note of a command without running the user's code for it.</summary>
    void Skip(CommandContext context, ReadOnlyMemory<byte> command);
}
